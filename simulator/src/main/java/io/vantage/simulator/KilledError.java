package io.vantage.simulator;

/** Unwinds blocked code when its machine is killed or the simulation is closed. */
final class KilledError extends Error {
  KilledError() {
    super("killed", null, false, false);
  }
}
