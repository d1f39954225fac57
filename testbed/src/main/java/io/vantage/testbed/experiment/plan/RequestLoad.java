package io.vantage.testbed.experiment.plan;

import java.time.Duration;
import java.util.Locale;

/**
 * The requests of an experiment. They arrive at random times, as in a Poisson process.
 *
 * @param perSecond the mean rate in the whole network
 * @param cost the CPU time that a request costs its leader in simulation, besides the work of
 *     Vantage itself
 * @param imbalanced whether each source sends 2 to 5 times less often (option I in section IV of
 *     the SEER paper)
 */
public record RequestLoad(Kind kind, double perSecond, Duration cost, boolean imbalanced) {
  /** What a request is, and when it counts as answered. */
  public enum Kind {
    /** The first packet of a new flow, until its switch has the rule for the flow. */
    FLOWS,
    /** A packet-in that needs no commit, until the packet leaves the switch. */
    PACKET_INS,
    /** A change from a client beside a replica, until that replica knows that it is committed. */
    CLIENTS;

    /** Returns the name in files and on the command line, such as {@code packet-ins}. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Returns whether the requests come from switches, and not from clients. */
  public boolean usesSwitches() {
    return kind != Kind.CLIENTS;
  }
}
