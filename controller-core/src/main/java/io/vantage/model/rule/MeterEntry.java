package io.vantage.model.rule;

import io.vantage.annotation.PublicApi;

/**
 * A desired meter and its state on the switch. The components have the same meaning as in {@link
 * FlowEntry}.
 *
 * @param cause the category of the failure, or {@link FailureCause#NONE}
 * @param reason the error message for users, or an empty string
 */
@PublicApi
public record MeterEntry(
    Meter meter, FlowState state, FailureCause cause, String reason, long revision)
    implements DesiredEntry {}
