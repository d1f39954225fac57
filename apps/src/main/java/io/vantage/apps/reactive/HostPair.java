package io.vantage.apps.reactive;

import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.Topology;
import io.vantage.path.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Identifies the traffic from one host to another, and builds the flow rules for it.
 *
 * @param vlan the VLAN ID, or 0 for untagged frames
 */
public record HostPair(MacAddress src, MacAddress dst, int vlan) {
  private static final int IDLE_TIMEOUT_SECONDS = 10;

  HostPair reversed() {
    return new HostPair(dst, src, vlan);
  }

  /**
   * Returns one rule for each switch of the path. Each rule also matches its ingress port. So while
   * the rules of an old and a new path coexist, a packet may miss a rule but can never loop.
   */
  List<FlowRule> rules(Path path, Topology topology) {
    List<FlowRule> rules = new ArrayList<>(path.links().size() + 1);
    ConnectPoint in = path.from();
    for (Link link : path.links()) {
      rules.add(rule(in, link.from().port(), topology));
      in = link.to();
    }
    rules.add(rule(in, path.to().port(), topology));
    return rules;
  }

  /**
   * Returns the host pair that a rule matches, or empty if the rule does not match both MAC
   * addresses.
   */
  public static Optional<HostPair> of(FlowRule rule) {
    Optional<MacAddress> src = rule.match().get(Field.ETH_SRC).map(MatchField::mac);
    Optional<MacAddress> dst = rule.match().get(Field.ETH_DST).map(MatchField::mac);

    int vlan = rule.match().get(Field.VLAN_VID).map(MatchField::number).orElse(0);
    return src.flatMap(from -> dst.map(to -> new HostPair(from, to, vlan)));
  }

  /** Returns the rule that forwards this pair's packets from an ingress port to an output port. */
  private FlowRule rule(ConnectPoint in, int outPort, Topology topology) {
    return FlowRule.on(in.dpid())
        .table(topology.table(in.dpid(), Stage.FORWARDING))
        .priority(TableLayout.FORWARDING_PRIORITY)
        .match(
            Field.IN_PORT.is(in.port()),
            Field.ETH_DST.is(dst),
            Field.ETH_SRC.is(src),
            Field.VLAN_VID.is(vlan))
        .output(outPort)
        .idleTimeoutSeconds(IDLE_TIMEOUT_SECONDS)
        .owner(Reactive.NAME)
        .purpose("path from " + src + " to " + dst)
        .build();
  }
}
