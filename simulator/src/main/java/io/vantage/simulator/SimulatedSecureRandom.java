package io.vantage.simulator;

import java.security.SecureRandom;
import java.util.Optional;
import java.util.SplittableRandom;

/** A {@code SecureRandom} that is predictable in a simulation. */
public final class SimulatedSecureRandom extends SecureRandom {
  private final transient Optional<SplittableRandom> simulated =
      Simulation.current().map(simulation -> new SplittableRandom(Replacements.seed()));

  @Override
  public void nextBytes(byte[] bytes) {
    simulated.ifPresentOrElse(random -> random.nextBytes(bytes), () -> super.nextBytes(bytes));
  }
}
