package io.vantage.apps.forwarding.plan;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.collect.Sets;
import io.vantage.apps.facts.Detour;
import io.vantage.apps.forwarding.protection.Failover;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.network.topology.HostKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** One state of all switches of a {@link SmallNetwork}, in the middle of a change. */
record Switches(SmallNetwork network, List<Progress> all) implements Installed {
  /** More than any frame can be copied without a loop. */
  private static final int LOOP = 1_000;

  /**
   * The rules of one switch.
   *
   * @param usesGroup whether they send frames to the group in {@code setup}
   * @param hash speeds up the search
   */
  record Rules(SwitchSetup setup, Optional<List<Integer>> route, boolean usesGroup, int hash) {
    private static final Interner<Rules> ALL = Interners.newWeakInterner();
    static final Rules NONE =
        of(new SwitchSetup(new TreeMap<>(), List.of(), false), Optional.empty(), false);

    static Rules of(SwitchSetup setup, Optional<List<Integer>> route, boolean usesGroup) {
      return ALL.intern(new Rules(setup, route, usesGroup, Objects.hash(setup, route, usesGroup)));
    }

    @Override
    public int hashCode() {
      return hash;
    }

    PortRole role(int port) {
      return setup.roles().getOrDefault(port, PortRole.NONE);
    }
  }

  /**
   * How far a switch is.
   *
   * @param stored what all replicas can see. The switch may do any mix of this and {@code
   *     confirmed}
   * @param decided what its master has decided, perhaps with a commit that is still on its way
   */
  record Progress(Rules confirmed, Rules stored, Rules decided) {
    Progress(Rules rules) {
      this(rules, rules, rules);
    }

    boolean isCommitting() {
      return decided != stored;
    }

    boolean isConfirming() {
      return stored != confirmed;
    }

    boolean mayBeOpen(int port) {
      return confirmed.role(port).isOpen() || stored.role(port).isOpen();
    }
  }

  static Switches withoutRules(SmallNetwork network) {
    return new Switches(network, Collections.nCopies(network.size(), new Progress(Rules.NONE)));
  }

  Progress of(DatapathId dpid) {
    return all.get((int) dpid.value() - 1);
  }

  Switches with(DatapathId dpid, Progress progress) {
    List<Progress> changed = new ArrayList<>(all);
    changed.set((int) dpid.value() - 1, progress);
    return new Switches(network, changed);
  }

  /** Returns this state without the commits that are on their way. */
  Switches visible() {
    return new Switches(
        network, all.stream().map(sw -> new Progress(sw.confirmed, sw.stored, sw.stored)).toList());
  }

  @Override
  public int hashCode() {
    return all.hashCode();
  }

  // ---- what the replicas see

  @Override
  public SortedMap<Integer, Order<PortRole>> roles(DatapathId dpid) {
    Progress sw = of(dpid);
    SortedMap<Integer, Order<PortRole>> roles = new TreeMap<>();
    for (int port :
        Sets.union(sw.stored.setup.roles().keySet(), sw.confirmed.setup.roles().keySet())) {
      PortRole role = sw.stored.role(port);
      roles.put(port, new Order<>(role, role != sw.confirmed.role(port)));
    }
    return roles;
  }

  @Override
  public Optional<Order<List<Integer>>> route(SwitchInfo sw, HostKey host) {
    Progress progress = of(sw.id());
    boolean isPending = !progress.stored.route.equals(progress.confirmed.route);
    return progress.stored.route.map(ports -> new Order<>(ports, isPending));
  }

  @Override
  public Optional<Long> drainingUntilNanos(HostKey host) {
    return Optional.empty();
  }

  @Override
  public boolean mayFloodUnknownHosts(DatapathId dpid) {
    Progress sw = of(dpid);
    return sw.stored.setup.floodsUnknownHosts()
        || sw.confirmed.setup.floodsUnknownHosts()
        || sw.stored.setup.roles().isEmpty();
  }

  private Optional<Failover> group(ConnectPoint port) {
    return of(port.dpid()).stored.setup.groups().stream()
        .filter(group -> group.port().equals(port))
        .findFirst();
  }

  @Override
  public Optional<GroupUse> groupUse(ConnectPoint port) {
    boolean isUsed = of(port.dpid()).stored.usesGroup;
    return group(port).map(any -> isUsed ? GroupUse.OWN_RULES : GroupUse.NOBODY);
  }

  @Override
  public boolean isChosen(Detour detour) {
    return group(detour.link().from()).flatMap(Failover::detour).equals(Optional.of(detour));
  }

  @Override
  public Optional<DatapathId> unconfirmedSwitch(Detour detour) {
    return Optional.empty();
  }

  @Override
  public boolean isOnDetour(DatapathId dpid) {
    return false;
  }

  @Override
  public long detoursChangedNanos() {
    return 0;
  }

  @Override
  public boolean dropsStrayTags(DatapathId dpid) {
    return false;
  }

  // ---- what frames do, if every link passes them, by itself or by its detour

  /** Returns the highest number of copies of a broadcast that can reach a switch's edge port. */
  int broadcastCopies(ConnectPoint arrival, DatapathId receiver) {
    return copies(arrival, receiver, new HashSet<>(), port -> List.of(floodedPorts(port)));
  }

  /**
   * Does the same for a frame to the host. Each switch may use its old or its new rules.
   *
   * @param controller returns the ports by which the controller forwards for a switch
   */
  int unicastCopies(ConnectPoint arrival, Function<DatapathId, List<Integer>> controller) {
    return copies(
        arrival,
        network.host().location().dpid(),
        new HashSet<>(),
        port -> {
          Progress sw = of(port.dpid());
          Set<List<Integer>> choices = new HashSet<>();
          for (Rules rules : List.of(sw.confirmed, sw.stored)) {
            if (rules.route.isEmpty() && mayFloodUnknownHosts(port.dpid())) {
              choices.add(floodedPorts(port));
            }
            rules
                .route
                .filter(ports -> !ports.isEmpty())
                .orElseGet(() -> controller.apply(port.dpid()))
                .forEach(output -> choices.add(List.of(output)));
          }
          return choices;
        });
  }

  private List<Integer> floodedPorts(ConnectPoint arrival) {
    Progress sw = of(arrival.dpid());
    return sw.mayBeOpen(arrival.port())
        ? roles(arrival.dpid()).keySet().stream().filter(sw::mayBeOpen).toList()
        : List.of();
  }

  private int copies(
      ConnectPoint arrival,
      DatapathId receiver,
      Set<ConnectPoint> passed,
      Function<ConnectPoint, Collection<List<Integer>>> choices) {
    if (!passed.add(arrival)) {
      return LOOP;
    }
    int most = 0;
    for (List<Integer> outputs : choices.apply(arrival)) {
      int sum = 0;
      for (int port : outputs) {
        if (port != arrival.port() && port == SmallNetwork.EDGE_PORT) {
          sum += arrival.dpid().equals(receiver) ? 1 : 0;
        } else if (port != arrival.port()) {
          sum +=
              copies(
                  network.peer(new ConnectPoint(arrival.dpid(), port)), receiver, passed, choices);
        }
      }
      most = Math.max(most, sum);
    }
    passed.remove(arrival);
    return most;
  }
}
