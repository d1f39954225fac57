package io.vantage.model;

/**
 * A flow rule that the cluster wants a switch to have (a desired rule), and its state on that
 * switch.
 *
 * @param cause why the rule is {@link FlowState#FAILED}, or {@link FailureCause#NONE}
 * @param reason the failure as text for users, or an empty string
 * @param revision the number of the last change to the desired rule, counted per partition. A
 *     confirmation applies only to the revision that was sent.
 */
public record FlowEntry(
    FlowRule rule, FlowState state, FailureCause cause, String reason, long revision)
    implements DesiredEntry {}
