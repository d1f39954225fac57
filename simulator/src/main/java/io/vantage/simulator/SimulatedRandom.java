package io.vantage.simulator;

import java.util.Random;

/** A {@code Random} that gets its seed from the simulation if it is created in one. */
public final class SimulatedRandom extends Random {
  public SimulatedRandom() {
    super(Replacements.seed());
  }

  public SimulatedRandom(long seed) {
    super(seed);
  }
}
