package io.vantage.model;

/**
 * A desired flow rule and its state on the switch.
 *
 * @param revision number, counted per partition, of the last change to the desired rule; a
 *     confirmation applies only to the revision it was sent for
 * @param reason why, if {@code state} is {@link FlowState#FAILED}, else empty
 */
public record FlowEntry(
    FlowRule rule, FlowState state, FailureCause cause, String reason, long revision)
    implements DesiredEntry {}
