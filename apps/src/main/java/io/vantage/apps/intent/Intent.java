package io.vantage.apps.intent;

import static io.vantage.model.InvalidFieldException.checkField;

import io.vantage.annotation.PublicApi;
import io.vantage.model.ConnectPoint;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.network.topology.HostKey;
import io.vantage.path.Constraints;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Describes traffic that the network should carry between hosts or ports. Intents are immutable.
 * The constructors throw an {@link io.vantage.model.InvalidFieldException} if their arguments are
 * inconsistent.
 */
@PublicApi
public sealed interface Intent {
  /** Owner of all rules and groups of intents, and name of the app. */
  String OWNER = "intents";

  IntentId id();

  Constraints constraints();

  /** Returns the match for its packets, apart from the ingress port. */
  Match selector();

  /** Returns whether to install a backup path, if such a path exists. */
  default boolean protect() {
    return false;
  }

  /**
   * Sends matching packets from one port to another.
   *
   * @param selector must not match on the ingress port
   * @param protect whether to install a backup path that shares no link with the first path, if
   *     such a path exists
   */
  record PointToPoint(
      IntentId id,
      ConnectPoint ingress,
      ConnectPoint egress,
      Match selector,
      Constraints constraints,
      boolean protect)
      implements Intent {
    public PointToPoint {
      checkSelector(selector);
      checkField(!ingress.equals(egress), "egress", "must differ from the ingress port");
    }
  }

  /**
   * Connects two hosts, wherever they are attached, for the packets that carry their two MAC
   * addresses. The constraints apply to each direction.
   *
   * @param protect whether to install a backup path for each direction, if such a path exists
   */
  record HostToHost(IntentId id, HostKey a, HostKey b, Constraints constraints, boolean protect)
      implements Intent {
    public HostToHost {
      checkField(!a.mac().equals(b.mac()), "b", "must differ from the first host");
      checkField(a.vlan() == b.vlan(), "b", "must be on the VLAN of the first host");
    }

    /** Selects the packets from the first host to the second. */
    @Override
    public Match selector() {
      return Match.of(
          Field.ETH_DST.is(b.mac()), Field.ETH_SRC.is(a.mac()), Field.VLAN_VID.is(a.vlan()));
    }

    HostToHost reversed() {
      return new HostToHost(id, b, a, constraints, protect);
    }
  }

  /**
   * Sends matching packets from one port to each of several ports, or from any of several ports to
   * one. The bandwidth applies to all packets together.
   *
   * @param ingresses the ingress ports. There may be several only if there is a single egress port
   * @param selector must not match on the ingress port
   */
  record MultiPoint(
      IntentId id,
      Set<ConnectPoint> ingresses,
      Set<ConnectPoint> egresses,
      Match selector,
      Constraints constraints)
      implements Intent {
    public MultiPoint {
      checkSelector(selector);
      checkField(
          Math.min(ingresses.size(), egresses.size()) == 1,
          "egress",
          "must be a single port if there are several ingress ports");
      ingresses = Collections.unmodifiableSortedSet(new TreeSet<>(ingresses));
      egresses = Collections.unmodifiableSortedSet(new TreeSet<>(egresses));
      checkField(
          Collections.disjoint(ingresses, egresses), "egress", "must not contain an ingress port");
    }
  }

  private static void checkSelector(Match selector) {
    checkField(
        selector.get(Field.IN_PORT).isEmpty(),
        "match",
        "must not contain in_port, which follows from the ingress ports");
  }
}
