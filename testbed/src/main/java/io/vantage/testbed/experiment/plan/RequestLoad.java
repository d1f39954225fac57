package io.vantage.testbed.experiment.plan;

import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.reactive.Reactive;
import io.vantage.runtime.apps.Apps;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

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
  /** The time between two failures in {@link Kind#REPAIRS}. A link is down for half of it. */
  public static final double REPAIR_INTERVAL_SECONDS = 3;

  /** The time that Vantage's own work adds to a flow at a low load, as measured in simulation. */
  private static final double OWN_WORK_MILLIS = 1.7;

  /** What a request is, and when it counts as answered. */
  public enum Kind {
    /** The first packet of a new flow, until its switch has the rule for the flow. */
    FLOWS,
    /** The first packet of a new flow to a random switch, until it reaches its receiver. */
    FIRST_PACKETS,
    /** The failure of a link, until a packet gets from one of its switches to the other again. */
    REPAIRS,
    /** A packet-in that needs no commit, until the packet leaves the switch. */
    PACKET_INS,
    /** A change from a client beside a replica, until that replica knows that it is committed. */
    CLIENTS;

    /** Returns whether each request has a new pair of hosts. */
    public boolean startsFlows() {
      return this == FLOWS || this == FIRST_PACKETS;
    }

    /** Returns whether a request concerns more than one switch. */
    public boolean crossesLinks() {
      return this == FIRST_PACKETS || this == REPAIRS;
    }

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

  /** Returns the name of the app that serves the requests. */
  public String app() {
    return kind == Kind.REPAIRS ? Forwarding.NAME : Reactive.NAME;
  }

  /**
   * Returns the settings of that app in the cluster's configuration. Detours would hide how long a
   * repair takes.
   */
  public Map<String, String> configuration() {
    return kind == Kind.REPAIRS
        ? Map.of(Apps.settingsKey(Forwarding.NAME), "{\"protection\":false}")
        : Map.of();
  }

  /** Returns the part of a flow's response time that does not depend on distances. */
  public double processingMillis() {
    return cost.toNanos() / 1e6 + OWN_WORK_MILLIS;
  }
}
