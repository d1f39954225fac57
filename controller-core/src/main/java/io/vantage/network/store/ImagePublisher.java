package io.vantage.network.store;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.AppliedBatch;
import io.vantage.network.KnownLink;
import io.vantage.network.NetworkEvent;
import io.vantage.network.StateKey;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.TopologyDraft;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pcollections.TreePMap;

/**
 * Joins the images of the partitions into the latest {@link NetworkImage}, and tells the listeners
 * what has changed. The work follows the size of a change, and readers never wait. Thread-safe.
 */
final class ImagePublisher {
  final Listeners listeners = new Listeners();

  // Guarded by this.
  private final TopologyDraft draft = new TopologyDraft();
  private TreePMap<Link, KnownLink> knownLinks = TreePMap.empty();

  private volatile NetworkImage latest;

  /** The parts of the {@link Topology} that must be read again. */
  private record Outdated(Set<DatapathId> switches, Set<HostKey> hosts, Set<StateKey> links) {
    Outdated() {
      this(new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>());
    }

    void add(NetworkEvent event) {
      switch (event) {
        case NetworkEvent.SwitchChanged changed -> switches.add(changed.sw().id());
        case NetworkEvent.PortChanged changed -> switches.add(changed.port().dpid());
        case NetworkEvent.LinkChanged changed -> switches.add(changed.link().from().dpid());
        case NetworkEvent.HostChanged changed -> hosts.add(HostKey.of(changed.host()));
        case NetworkEvent.StateChanged changed when KnownLink.isStoredAt(changed.entry().key()) ->
            links.add(changed.entry().key());
        default -> {}
      }
    }

    void addAll(PartitionImage image) {
      switches.addAll(image.topology().switches().keySet());
      hosts.addAll(image.topology().hostsByKey().keySet());
      image.states().of(StateKey.CORE, KnownLink.COLLECTION).forEach(each -> links.add(each.key()));
    }

    boolean isEmpty() {
      return switches.isEmpty() && hosts.isEmpty() && links.isEmpty();
    }
  }

  ImagePublisher(NetworkImage.Layout layout) {
    latest =
        new NetworkImage(
            0,
            layout,
            TreePMap.singleton(PartitionId.SYSTEM, emptyImage(PartitionId.SYSTEM)),
            ShownCopies.NONE,
            draft.build(0),
            knownLinks);
  }

  private static PartitionImage emptyImage(PartitionId partition) {
    return new PartitionState(partition, _ -> {}).image();
  }

  NetworkImage latest() {
    return latest;
  }

  synchronized void open(PartitionId partition) {
    if (!latest.partitions.containsKey(partition)) {
      latest = next(latest.layout, latest.partitions.plus(partition, emptyImage(partition)));
    }
  }

  synchronized void setLayout(NetworkImage.Layout layout) {
    latest = next(layout, latest.partitions);
  }

  private NetworkImage next(
      NetworkImage.Layout layout, TreePMap<PartitionId, PartitionImage> partitions) {
    return new NetworkImage(
        latest.version() + 1, layout, partitions, latest.copies, latest.topology(), knownLinks);
  }

  /** Publishes the image after a batch, with the events of its commands. */
  void publish(PartitionImage image, long index, List<NetworkEvent> events) {
    Outdated outdated = new Outdated();
    events.forEach(outdated::add);
    listeners.publish(new AppliedBatch(image.partition(), index, replace(image, outdated), events));
  }

  /** Publishes the image of a snapshot. Its events are found by a comparison. */
  void publishRestored(PartitionImage image, long index) {
    PartitionId partition = image.partition();
    Outdated outdated = new Outdated();
    outdated.addAll(latest.partitions.get(partition));
    outdated.addAll(image);
    NetworkImage before = replace(image, outdated);
    listeners.publish(
        new AppliedBatch(partition, index, before, latest.changesSince(before, partition)));
  }

  /** Replaces the image of a partition, and returns the network as it was before. */
  private synchronized NetworkImage replace(PartitionImage image, Outdated outdated) {
    NetworkImage before = latest;
    PartitionImage old = before.partitions.get(image.partition());
    ShownCopies copies = before.copies;
    List<DatapathId> moved = new ArrayList<>();
    for (MoveState state :
        old.moves() == image.moves() ? List.<MoveState>of() : image.moves().values()) {
      if (!state.equals(old.moves().get(state.dpid()))) {
        copies = copies.after(state, old);
        moved.add(state.dpid());
      }
    }
    NetworkImage next =
        new NetworkImage(
            before.version() + 1,
            before.layout,
            before.partitions.plus(image.partition(), image),
            copies,
            before.topology(),
            knownLinks);
    for (DatapathId dpid : moved) {
      outdated.switches.add(dpid);
      outdated.hosts.addAll(before.sourceOf(dpid).topology().hostsAt(dpid).keySet());
      outdated.hosts.addAll(next.sourceOf(dpid).topology().hostsAt(dpid).keySet());
    }
    latest = outdated.isEmpty() ? next : withTopology(next, image, outdated);
    return before;
  }

  private NetworkImage withTopology(NetworkImage next, PartitionImage changed, Outdated outdated) {
    for (StateKey key : outdated.links) {
      KnownLink.linkOf(key)
          .ifPresent(link -> {
            Optional<KnownLink> known = changed.states().get(key).flatMap(KnownLink::of);
            knownLinks =
                known.isPresent() ? knownLinks.plus(link, known.get()) : knownLinks.minus(link);
            draft.setKnown(link, known.isPresent());
          });
    }
    outdated.hosts.forEach(key -> draft.set(key, next.entriesOf(key)));
    outdated.switches.forEach(id -> draft.set(id, next.sourceOf(id).topology().switchState(id)));
    return new NetworkImage(
        next.version(),
        next.layout,
        next.partitions,
        next.copies,
        draft.build(next.version()),
        knownLinks);
  }
}
