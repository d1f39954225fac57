package io.vantage.network;

import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MeterEntry;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All or part of what a partition stores about one switch, except the offset of its OpenFlow
 * generation IDs.
 *
 * @param sw the switch itself. A large image is split into parts, and only one part has this value.
 *     No part has it if the switch has never connected.
 */
public record SwitchImage(
    Optional<SwitchInfo> sw,
    List<Port> ports,
    List<Link> links,
    List<Host> hosts,
    List<FlowEntry> flows,
    List<GroupEntry> groups,
    List<MeterEntry> meters) {
  public static final SwitchImage EMPTY = of(List.of());

  /**
   * Returns an image of the records from {@link io.vantage.network.store.PartitionImage#items}, in
   * the same order.
   */
  public static SwitchImage of(List<?> items) {
    return new SwitchImage(
        itemsOfType(SwitchInfo.class, items).stream().findFirst(),
        itemsOfType(Port.class, items),
        itemsOfType(Link.class, items),
        itemsOfType(Host.class, items),
        itemsOfType(FlowEntry.class, items),
        itemsOfType(GroupEntry.class, items),
        itemsOfType(MeterEntry.class, items));
  }

  private static <T> List<T> itemsOfType(Class<T> type, List<?> items) {
    return items.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /** Returns all records, as {@link #of} takes them. */
  public Stream<Object> items() {
    return Stream.of(sw.stream().toList(), ports, links, hosts, flows, groups, meters)
        .flatMap(List::stream);
  }
}
