package io.vantage.server.api.events;

/** The types of events that a client can subscribe to. */
public enum EventType {
  SWITCH_CHANGED,
  PORT_CHANGED,
  LINK_CHANGED,
  HOST_CHANGED,
  FLOW_CHANGED,
  GROUP_CHANGED,
  METER_CHANGED,
  SWITCH_ASSIGNED,
  MOVE_CHANGED,
  MOVE_ENDED,
  CONFIGURATION_CHANGED,
  STATE_CHANGED,
  LEADERSHIP_CHANGED
}
