package io.vantage.model;

/** A desired meter and its state on the switch. See {@link FlowEntry}. */
public record MeterEntry(
    Meter meter, FlowState state, FailureCause cause, String reason, long revision)
    implements DesiredEntry {}
