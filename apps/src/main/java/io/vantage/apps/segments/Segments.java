package io.vantage.apps.segments;

import com.google.auto.service.AutoService;
import io.vantage.apps.neighbours.Neighbours;
import io.vantage.apps.policy.DesiredRules;
import io.vantage.apps.policy.RuleReconciler;
import io.vantage.apps.segments.Membership.Exit;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Device;
import io.vantage.model.Field;
import io.vantage.model.Host;
import io.vantage.model.PacketIn;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.network.Topology;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.PortSettings;
import io.vantage.northbound.Switch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Isolates the hosts of different segments from each other. Switches tag frames with the VLAN of
 * their segment where they come in, and remove the tag where they leave, so all other apps see one
 * VLAN per segment and need not know more. Packets that these apps send are adjusted in the same
 * way by the {@link PacketInterceptor}.
 *
 * <p>A switch with a single table rejects the rules, which show as failed; ports of segments are
 * cut off there.
 */
@AutoService(App.class)
public final class Segments implements App {
  /** Ample time for {@link RuleReconciler} to install a host's rule. */
  private static final int FIRST_SECONDS = 2;

  private static final Duration SWEEP = Duration.ofSeconds(1);

  /** Number of sweeps after a change until all hosts are known in their present VLAN only. */
  private static final int TRANSFERS = 3;

  private volatile Membership membership = Membership.NONE;
  private volatile AppContext context;

  /**
   * The settings.
   *
   * @param segments one per line, such as {@code sales ports=1/1,2/1 vlan=10}
   */
  public record Settings(List<String> segments) implements PortSettings {
    public static final Settings DEFAULT = new Settings(List.of());

    public Settings {
      var unused = Membership.parse(segments);
      segments = List.copyOf(segments);
    }

    @Override
    public Set<ConnectPoint> ports() {
      return Membership.parse(segments).segments().stream()
          .flatMap(segment -> Stream.concat(segment.ports().stream(), segment.trunks().stream()))
          .collect(Collectors.toSet());
    }
  }

  @Override
  public String name() {
    return "segments";
  }

  @Override
  public void start(AppContext given) {
    context = given;
    RuleReconciler reconciler = new RuleReconciler(given, name());
    given.configure(
        Settings.DEFAULT,
        settings -> {
          Membership next = Membership.parse(settings.segments);
          change(next);
          reconciler.want(
              (device, topology) ->
                  DesiredRules.of(new SegmentRules(device, name()).all(next, topology)));
        });
    given.every(SWEEP, () -> transfer(host -> membership.exit(host) == Exit.CLOSED));
    given.guard(new Edge());
  }

  private void change(Membership next) {
    Membership before = membership;
    membership = next;
    // By the first sweep, no switch uses the VLANs of former segments any more.
    for (int time = 1; time <= TRANSFERS; time++) {
      context.schedule(
          SWEEP.multipliedBy(time),
          () ->
              transfer(
                  host -> before.isOfSegment(host.vlan()) && !membership.isOfSegment(host.vlan())));
    }
  }

  /** Moves hosts, with their addresses, to the VLAN to which they belong now. */
  private void transfer(Predicate<Host> strayed) {
    if (context.leadsCluster()) {
      context.network().topology().hosts().stream().filter(strayed).forEach(this::transfer);
    }
  }

  /**
   * Forgets a host in the old VLAN only once its addresses are known in the new one, where a packet
   * without them may have registered it in the meantime.
   */
  private void transfer(Host host) {
    int vlan = membership.vlanOf(host.mac(), host.location());
    Optional<Host> known = context.network().topology().host(host.mac(), vlan);
    if (known.isPresent() && known.get().addresses().containsAll(host.addresses())) {
      context.forget(host);
    } else {
      long now = context.clock().millis();
      context.learn(new Host(host.mac(), vlan, host.addresses(), host.location(), now));
    }
  }

  /** Adjusts frames between the apps and hosts. Runs on the event loops of switches. */
  private final class Edge implements PacketInterceptor {
    /**
     * Drops packets from a switch that could not tag them. Lets the first packets to a host of a
     * segment follow its own first packet at once.
     */
    @Override
    public boolean arriving(PacketIn packet, Switch from) {
      Membership now = membership;
      ConnectPoint place = packet.receivedAt();
      if (packet.cookie() == COOKIE || now.segments().isEmpty() || !context.isEdge(place)) {
        return false; // packets for interceptors only, such as fragments, are not tagged yet
      }
      Optional<Host> sender =
          EthernetFrame.parse(packet.data())
              .filter(frame -> !frame.src().isMulticast())
              .map(frame -> Neighbours.sender(frame, place));
      boolean closed = sender.filter(host -> now.exit(host) == Exit.CLOSED).isPresent();
      if (!closed) {
        sender
            .filter(host -> now.isOfSegment(host.vlan()))
            .ifPresent(host -> meet(host, now, from));
      }
      return closed;
    }

    private void meet(Host host, Membership now, Switch at) {
      Topology topology = context.network().topology();
      Device device = topology.devices().get(at.id());
      Optional<Host> known = topology.host(host.mac(), host.vlan());
      boolean isNew = known.isEmpty() || !known.get().location().equals(host.location());
      if (isNew && device != null && now.exit(host) == Exit.UNTAGGED) {
        at.installEphemeral(
            new SegmentRules(device, name())
                .toHost(host, SegmentRules.FIRST_TO_HOST)
                .hardTimeoutSeconds(FIRST_SECONDS)
                .build());
      }
      context.learn(host);
    }

    @Override
    public List<Action> leaving(DatapathId device, byte[] bytes, List<Action> actions) {
      Membership now = membership;
      return now.segments().isEmpty()
          ? actions
          : EthernetFrame.parse(bytes)
              .map(frame -> leaving(device, frame, actions, now))
              .orElse(List.of());
    }

    /** Ports to unmanaged switches come last, behind a change of the source: see PortLists. */
    private List<Action> leaving(
        DatapathId device, EthernetFrame frame, List<Action> actions, Membership now) {
      int change = 0;
      while (change < actions.size() && actions.get(change) instanceof Action.Output) {
        change++;
      }
      List<Action> first = allowed(device, frame, actions.subList(0, change), now);
      List<Action> rest = allowed(device, frame, actions.subList(change, actions.size()), now);
      List<Action> all = new ArrayList<>(first);
      if (rest.stream().anyMatch(Action.Output.class::isInstance)) {
        if (first.contains(new Action.PopVlan())) {
          all.add(new Action.PushVlan(SegmentRules.TAG));
          all.add(new Action.SetField(Field.VLAN_VID.is(frame.vlan())));
        }
        all.addAll(rest);
      }
      return all;
    }

    private List<Action> allowed(
        DatapathId device, EthernetFrame frame, List<Action> actions, Membership now) {
      List<Action> allowed = new ArrayList<>();
      List<Action> untagged = new ArrayList<>();
      for (Action action : actions) {
        switch (exit(device, frame, action, now)) {
          case AS_IT_IS -> allowed.add(action);
          case UNTAGGED -> untagged.add(action);
          case CLOSED -> {}
        }
      }
      if (!untagged.isEmpty()) {
        allowed.add(new Action.PopVlan());
        allowed.addAll(untagged);
      }
      return allowed;
    }

    private Exit exit(DatapathId device, EthernetFrame frame, Action action, Membership now) {
      if (!(action instanceof Action.Output output) || !PortNumbers.isOrdinary(output.port())) {
        return Exit.AS_IT_IS;
      }
      ConnectPoint port = new ConnectPoint(device, output.port());
      if (!context.paths().isEdge(port)) {
        return Exit.AS_IT_IS;
      }
      return frame.dst().isMulticast()
          ? now.exit(port, frame.vlan(), context.network().topology().hostsAt(port))
          : now.exit(port, frame.vlan(), frame.dst());
    }
  }
}
