package io.vantage.simulator;

/** Thrown by blocked code when its machine is killed or the simulation is closed. */
final class Killed extends Error {
  private static final long serialVersionUID = 1;

  Killed() {
    super("killed", null, false, false);
  }
}
