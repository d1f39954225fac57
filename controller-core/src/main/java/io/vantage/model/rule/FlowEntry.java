package io.vantage.model.rule;

import io.vantage.annotation.PublicApi;

/**
 * A flow rule that the cluster wants a switch to have (a desired rule), and its state on that
 * switch.
 *
 * @param cause the category of the failure if the rule is {@link FlowState#FAILED}, and otherwise
 *     {@link FailureCause#NONE}
 * @param reason the error message for users, or an empty string
 * @param revision the number of the last change to the desired rule, counted per partition. A
 *     confirmation applies only to the revision that was sent.
 */
@PublicApi
public record FlowEntry(
    FlowRule rule, FlowState state, FailureCause cause, String reason, long revision)
    implements DesiredEntry {}
