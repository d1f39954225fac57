package io.vantage.apps.intent;

import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.Link;
import io.vantage.model.MatchField;
import io.vantage.model.PortNumbers;
import io.vantage.network.Topology;
import io.vantage.northbound.RuleChanges;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Switches on paper: follows a packet, given as the fields that it has, through rules and groups.
 * Fails if a packet circles, if two rules of one priority match it, if a group is missing, or if a
 * switch would send it back where it came from.
 */
final class RuleWalk {
  private static final int MAX_HOPS = 2_000;

  private final Map<ConnectPoint, ConnectPoint> wires = new HashMap<>();
  private final Set<ConnectPoint> dead = new HashSet<>();
  private final Map<FlowKey, FlowRule> rules = new HashMap<>();
  private final Map<DatapathId, Map<Integer, Group>> groups = new HashMap<>();

  RuleWalk(Topology topology) {
    topology.links().forEach(link -> wires.put(link.from(), link.to()));
  }

  /**
   * What became of a packet.
   *
   * @param exits where it left the network
   * @param misses where it met no rule
   * @param lost where it was sent to a dead port, or to a group without a live one
   */
  record Outcome(List<ConnectPoint> exits, List<ConnectPoint> misses, List<ConnectPoint> lost) {
    static Outcome leftBy(ConnectPoint... ports) {
      return new Outcome(List.of(ports), List.of(), List.of());
    }

    static Outcome leftBy(Collection<ConnectPoint> ports) {
      return new Outcome(List.copyOf(ports), List.of(), List.of());
    }
  }

  /** Cuts a cable: both of its ports go down. */
  RuleWalk cut(Link link) {
    dead.add(link.from());
    dead.add(link.to());
    return this;
  }

  RuleWalk mend() {
    dead.clear();
    return this;
  }

  RuleWalk install(Compilation.Installed installed) {
    installed.groups().forEach(this::put);
    installed.rules().forEach(this::put);
    return this;
  }

  void put(FlowRule rule) {
    for (Action action : rule.actions()) {
      if (action instanceof Action.ToGroup to) {
        group(rule.dpid(), to.group());
      }
    }
    rules.put(rule.key(), rule);
  }

  void put(Group group) {
    groups.computeIfAbsent(group.dpid(), d -> new HashMap<>()).put(group.id(), group);
  }

  void remove(FlowKey key) {
    if (rules.remove(key) == null) {
      throw new AssertionError("no rule to remove: " + key);
    }
  }

  void remove(Group group) {
    groups.get(group.dpid()).remove(group.id());
  }

  /** The single steps of a stage, in the stage's order. */
  List<Runnable> steps(RuleChanges stage) {
    List<Runnable> steps = new ArrayList<>();
    stage.missing().groups().forEach(group -> steps.add(() -> put(group)));
    stage.missing().rules().forEach(rule -> steps.add(() -> put(rule)));
    stage.stale().rules().forEach(rule -> steps.add(() -> remove(rule.key())));
    stage.stale().groups().forEach(group -> steps.add(() -> remove(group)));
    return steps;
  }

  Set<FlowRule> rules() {
    return Set.copyOf(rules.values());
  }

  Set<Group> groups() {
    Set<Group> all = new HashSet<>();
    groups.values().forEach(some -> all.addAll(some.values()));
    return all;
  }

  /** Sends a packet in by a port and follows all of its copies. */
  Outcome send(ConnectPoint ingress, MatchField... fields) {
    Set<MatchField> packet = Set.of(fields);
    List<ConnectPoint> exits = new ArrayList<>();
    List<ConnectPoint> misses = new ArrayList<>();
    List<ConnectPoint> lost = new ArrayList<>();
    ArrayDeque<ConnectPoint> copies = new ArrayDeque<>(List.of(ingress));
    for (int hops = 0; !copies.isEmpty(); hops++) {
      if (hops > MAX_HOPS) {
        throw new AssertionError("a packet that came in by " + ingress + " circles");
      }
      ConnectPoint in = copies.remove();
      FlowRule rule = match(in, packet);
      if (rule == null) {
        misses.add(in);
        continue;
      }
      for (ConnectPoint out : outputs(rule, in, lost)) {
        ConnectPoint next = wires.get(out);
        if (dead.contains(out) || (next != null && dead.contains(next))) {
          lost.add(out);
        } else if (next == null) {
          exits.add(out);
        } else {
          copies.add(next);
        }
      }
    }
    exits.sort(ConnectPoint::compareTo);
    return new Outcome(exits, misses, lost);
  }

  private FlowRule match(ConnectPoint in, Set<MatchField> packet) {
    List<FlowRule> matching =
        rules.values().stream()
            .filter(rule -> rule.dpid().equals(in.dpid()))
            .filter(rule -> matches(rule, in.port(), packet))
            .sorted((a, b) -> b.priority() - a.priority())
            .toList();
    if (matching.size() > 1 && matching.get(0).priority() == matching.get(1).priority()) {
      throw new AssertionError("ambiguous at " + in + ": " + matching);
    }
    return matching.isEmpty() ? null : matching.get(0);
  }

  private static boolean matches(FlowRule rule, int inPort, Set<MatchField> packet) {
    return rule.match().fields().stream()
        .allMatch(
            field ->
                field.field() == Field.IN_PORT ? field.number() == inPort : packet.contains(field));
  }

  private List<ConnectPoint> outputs(FlowRule rule, ConnectPoint in, List<ConnectPoint> lost) {
    List<ConnectPoint> outputs = new ArrayList<>();
    for (Action action : rule.actions()) {
      if (action instanceof Action.Output output) {
        outputs.add(new ConnectPoint(rule.dpid(), output.port()));
      } else if (action instanceof Action.ToGroup to) {
        List<ConnectPoint> chosen = chosen(group(rule.dpid(), to.group()));
        outputs.addAll(chosen);
        if (chosen.isEmpty()) {
          lost.add(in);
        }
      } else {
        throw new AssertionError("unexpected " + action);
      }
    }
    if (outputs.contains(in)) {
      throw new AssertionError(rule + " sends back where the packet came from");
    }
    outputs.replaceAll(out -> out.port() == PortNumbers.IN_PORT ? in : out);
    return outputs;
  }

  /** Ports of the first bucket whose port is live. */
  private List<ConnectPoint> chosen(Group group) {
    if (group.type() != Group.Type.FAST_FAILOVER) {
      throw new AssertionError("unexpected " + group);
    }
    for (Group.Bucket bucket : group.buckets()) {
      if (!dead.contains(new ConnectPoint(group.dpid(), bucket.watchPort()))) {
        return bucket.actions().stream()
            .map(action -> new ConnectPoint(group.dpid(), ((Action.Output) action).port()))
            .toList();
      }
    }
    return List.of();
  }

  private Group group(DatapathId dpid, int id) {
    Group group = groups.getOrDefault(dpid, Map.of()).get(id);
    if (group == null) {
      throw new AssertionError("switch " + dpid + " has no group " + id);
    }
    return group;
  }
}
