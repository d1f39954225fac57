package io.vantage.simulator;

/** Thrown by blocked code when its machine is killed or the simulation is closed. */
final class Killed extends Error {
  Killed() {
    super("killed", null, false, false);
  }
}
