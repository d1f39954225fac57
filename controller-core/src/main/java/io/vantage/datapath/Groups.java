package io.vantage.datapath;

import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Fragment;
import io.vantage.model.packet.Payload;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Group;
import io.vantage.southbound.SwitchMessage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** The group table of a switch. */
final class Groups {
  private final Map<Integer, Group> groups = new TreeMap<>();

  boolean has(int number) {
    return groups.containsKey(number);
  }

  void change(SwitchMessage.GroupMod mod) {
    int number = mod.group().id();
    if (mod.command() == SwitchMessage.Command.DELETE) {
      Datapath.check(
          groups.values().stream().flatMap(Groups::usedBy).noneMatch(used -> used == number),
          SwitchErrors.CHAINED_GROUP);
      groups.remove(number);
      return;
    }
    boolean add = mod.command() == SwitchMessage.Command.ADD;
    Datapath.check(
        has(number) != add, add ? SwitchErrors.GROUP_EXISTS : SwitchErrors.UNKNOWN_GROUP);
    Datapath.check(usedBy(mod.group()).allMatch(this::has), SwitchErrors.BAD_OUT_GROUP);
    groups.put(number, mod.group());
  }

  private static Stream<Integer> usedBy(Group group) {
    return group.buckets().stream()
        .flatMap(bucket -> bucket.actions().stream())
        .filter(Action.ToGroup.class::isInstance)
        .map(action -> ((Action.ToGroup) action).group());
  }

  /**
   * Returns the buckets that process a frame. That is one bucket per connection for a select group,
   * the first live bucket for a fast-failover group, and otherwise all buckets.
   */
  List<Group.Bucket> choose(int number, byte[] frame, IntPredicate isLive) {
    int connection = EthernetFrame.parse(frame).map(header -> hash(header, frame)).orElse(0);
    return has(number) ? groups.get(number).bucketsFor(connection, isLive) : List.of();
  }

  /**
   * Hashes the connection of a frame. As in a real switch, fragments are hashed by their addresses
   * alone, because only the first one has transport ports.
   */
  private static int hash(EthernetFrame header, byte[] frame) {
    return header.payload() instanceof Payload.Ip ip && Fragment.of(header, frame).isPresent()
        ? Objects.hash(ip.src(), ip.dst())
        : header.payload().hashCode();
  }

  Map<Integer, Group> all() {
    return Collections.unmodifiableMap(groups);
  }
}
