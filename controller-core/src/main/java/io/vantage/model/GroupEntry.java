package io.vantage.model;

/** A desired group and its state on the switch. See {@link FlowEntry}. */
public record GroupEntry(
    Group group, FlowState state, FailureCause cause, String reason, long revision)
    implements DesiredEntry {}
