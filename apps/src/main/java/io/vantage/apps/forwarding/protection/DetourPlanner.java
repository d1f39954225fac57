package io.vantage.apps.forwarding.protection;

import com.google.common.collect.Collections2;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.vantage.apps.facts.Detour;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.network.NetworkEvent;
import io.vantage.network.ProtectedPorts;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.Facts;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.Recomputation;
import io.vantage.path.SpanningTree;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides which detours exist: the best one around each link, and older ones while a switch may
 * still use them. Runs on the app's thread.
 *
 * <p>A tag is given out only while no switch has a rule for it. So all rules with one tag belong to
 * one path, and no mix of old and new rules can form a loop.
 */
public final class DetourPlanner implements Input {
  /**
   * The links of a new network are gathered for this long. The frames on an old detour get the same
   * time to arrive.
   */
  private static final Duration DELAY = Duration.ofMillis(300);

  private final InternalContext context;
  private final Facts<Detour> published;
  private final ExpiringSet<Group.Key> changedGroups;
  private List<Link> usable = List.of();
  private Map<Link, List<Link>> bestPaths = Map.of();

  public DetourPlanner(InternalContext context) {
    this.context = context;
    this.published = new Facts<>(context, Detour.class);
    this.changedGroups = new ExpiringSet<>(4 * Cables.MAX_LINKS, DELAY, context::nanoTime);
  }

  @Override
  public void watch(InternalContext app, Recomputation facts) {
    CoalescingTask afterDrain = new CoalescingTask(app, DELAY.multipliedBy(2), facts::request);
    CoalescingTask soon =
        new CoalescingTask(
            app,
            DELAY,
            () -> {
              facts.request();
              afterDrain.request();
            });
    soon.runOn(this::affectsDetours);
    app.reportPendingWork(soon::isRequested);
  }

  private boolean affectsDetours(NetworkEvent event) {
    if (event instanceof NetworkEvent.GroupChanged changed && ProtectedPorts.isChangedBy(event)) {
      changedGroups.renew(changed.entry().group().key());
      return true;
    }
    return context
            .rules()
            .changedBy(event)
            .filter(entry -> entry.rule().priority() == TableLayout.DETOUR_PRIORITY)
            .isPresent()
        || (CoalescingTask.isTopologyChange(event)
            && !(event instanceof NetworkEvent.HostChanged)
            && !published.all().isEmpty());
  }

  /** Returns the facts to publish. */
  public Stream<Detour> detours() {
    updatePaths();
    Map<Link, List<Link>> missing = new TreeMap<>(bestPaths);
    List<Detour> detours = new ArrayList<>();
    for (Detour old : published.all()) {
      if (missing.remove(old.link(), old.path()) || old.directions().anyMatch(this::mayBeInUse)) {
        detours.add(old);
      }
    }
    if (!missing.isEmpty()) {
      Set<Integer> taken = takenTags();
      missing.forEach((link, path) ->
          takeTag(path, taken).ifPresent(tag -> detours.add(new Detour(tag, link, path))));
    }
    return detours.stream();
  }

  private void updatePaths() {
    Set<DatapathId> guarded =
        Set.copyOf(
            Sets.filter(
                context.network().topology().connected(),
                dpid -> context.rules().isInstalled(DetourRules.guard(dpid).key())));
    Topology topology = context.network().topology();
    Cables cables =
        new Cables(topology, SpanningTree.sharedPorts(topology, context.floodTree().sharedPorts()));
    List<Link> now = cables.areTooMany() ? List.of() : cables.between(guarded);
    if (!now.equals(usable)) {
      usable = now;
      bestPaths =
          Maps.filterValues(
              Maps.toMap(
                  Collections2.filter(now, Link::startsAtSmallerPort),
                  link -> cables.pathAround(link, now)),
              path -> !path.isEmpty());
    }
  }

  /**
   * A disconnected switch may be gone for ever, so its group stops counting when the other port has
   * a new use.
   */
  private boolean mayBeInUse(Detour detour) {
    Topology topology = context.network().topology();
    Link link = detour.link();
    ConnectPoint port = link.from();
    boolean isChanging =
        changedGroups.contains(new Group.Key(port.dpid(), ProtectedPorts.groupId(port.port())))
            || DetourRules.groupAt(port, context.network())
                .filter(GroupEntry::isPending)
                .isPresent();
    return (isChanging || DetourRules.groupInto(detour, context.network()).isPresent())
        && (topology.connected().contains(port.dpid())
            || topology.links().contains(link)
            || !topology.isInService(link.to()));
  }

  private Set<Integer> takenTags() {
    Set<Integer> tags = new HashSet<>(Collections2.transform(published.all(), Detour::tag));
    context.network().topology().switches().keySet().stream()
        .flatMap(dpid -> DetourRules.entriesOn(dpid, context.rules()).stream())
        .flatMap(entry -> entry.rule().match().get(Field.VLAN_VID).stream())
        .forEach(vlan -> tags.add(vlan.number()));
    return tags;
  }

  /** The search starts at a hash of the path, so that a tag is seldom used again soon. */
  private static OptionalInt takeTag(List<Link> path, Set<Integer> taken) {
    int start = Math.floorMod(path.toString().hashCode(), DetourRules.TAGS);
    return IntStream.range(start, start + DetourRules.TAGS)
        .map(i -> DetourRules.FIRST_TAG + i % DetourRules.TAGS)
        .filter(taken::add)
        .findFirst();
  }
}
