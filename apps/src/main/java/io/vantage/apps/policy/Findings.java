package io.vantage.apps.policy;

import com.google.common.base.Ascii;
import com.google.common.base.Suppliers;
import io.vantage.apps.facts.VirtualAddress;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FlowState;
import io.vantage.network.FactStore;
import io.vantage.network.NetworkView;
import io.vantage.network.names.PortRef;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.CheckedSettings.Finding;
import io.vantage.northbound.DesiredRules;
import io.vantage.path.Paths;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects warnings and errors about a setting that is a list of policy entries, such as the rate
 * limits. Each entry is one line of text, for example {@code host=10.0.0.1 kbps=1000}. Create a new
 * instance for each check.
 */
public final class Findings {
  /** The number of switches that a finding lists by ID. Further switches are only counted. */
  private static final int MAX_NAMED_SWITCHES = 3;

  /**
   * How many characters of a line a finding quotes. This is limited because one line can have
   * thousands of findings.
   */
  private static final int MAX_QUOTED_LENGTH = 200;

  private static final Pattern PREFIX =
      Pattern.compile("(?:^|\\s)(?:src|dst|ip)=(([^\\s/]+)/\\S+)");

  private final NetworkView network;
  private final Topology topology;
  private final Paths paths;
  private final String setting;
  private final Supplier<Map<VirtualAddress, String>> virtualAddresses;
  private final Set<Finding> found = new LinkedHashSet<>();
  private final Set<Endpoint> reportedUnknownHosts = new HashSet<>();
  private String messagePrefix;

  public Findings(NetworkView network, String setting) {
    this.network = network;
    this.topology = network.topology();
    this.paths = new Paths(() -> topology);
    this.setting = setting;
    this.virtualAddresses = Suppliers.memoize(() -> FactStore.read(network, VirtualAddress.class));
    this.messagePrefix = setting;
  }

  public Topology topology() {
    return topology;
  }

  public NetworkView network() {
    return network;
  }

  /** Parses and checks each line of the setting. The findings of a line quote that line. */
  public <T> void forEachLine(List<String> lines, Function<String, T> parser, Consumer<T> check) {
    for (String line : lines) {
      messagePrefix = setting + " '" + Ascii.truncate(line, MAX_QUOTED_LENGTH, "...") + "'";
      check.accept(parser.apply(line));
      checkPrefixes(line);
    }
    messagePrefix = setting;
  }

  /** Warns about a prefix such as 10.0.0.1/24, whose host bits are ignored. */
  private void checkPrefixes(String line) {
    for (Matcher found = PREFIX.matcher(line); found.find(); ) {
      IpPrefix prefix = IpPrefix.parse(found.group(1));
      if (!prefix.address().equals(IpPrefix.parse(found.group(2)).address())) {
        warn(found.group(1) + " stands for all of " + prefix);
      }
    }
  }

  /** Records a warning. */
  public void warn(String text) {
    found.add(new Finding(messagePrefix + ": " + text, false));
  }

  /**
   * Records an error. Unlike a warning, an error causes the change of the settings to be refused.
   */
  public void error(String text) {
    found.add(new Finding(messagePrefix + ": " + text, true));
  }

  /** Returns a switch, and records a warning if it does not exist. */
  public Optional<SwitchInfo> findSwitch(DatapathId id) {
    Optional<SwitchInfo> sw = Optional.ofNullable(topology.switches().get(id));
    if (sw.isEmpty()) {
      warn("there is no switch " + id);
    }
    return sw;
  }

  /** Returns a port, and records a warning if it does not exist. */
  public Optional<ConnectPoint> findPort(PortRef port) {
    Optional<ConnectPoint> found = port.resolve(topology).filter(topology.ports()::containsKey);
    if (findSwitch(port.dpid()).isPresent() && found.isEmpty()) {
      warn("switch " + port.dpid() + " has no port " + port.port());
    }
    return found;
  }

  /** Returns the port at the other end of a port's link, if it has one. */
  public Optional<ConnectPoint> peerPortOf(ConnectPoint port) {
    return paths.portsOnSameLan(port).stream().filter(other -> !other.equals(port)).findFirst();
  }

  /**
   * Warns once about each unknown host of a selector.
   *
   * @param consequence what happens while the host is unknown, as the end of the warning
   */
  public void checkSelector(TrafficSelector traffic, String consequence) {

    for (Endpoint endpoint : List.of(traffic.src(), traffic.dst())) {
      if (endpoint.isHost()
          && endpoint.hosts(topology).isEmpty()
          && reportedUnknownHosts.add(endpoint)) {
        warn("host " + endpoint + " is not known. Until it is, " + consequence);
      }
    }
  }

  /**
   * Warns about the switches on which the setting cannot work.
   *
   * @param consequence a sentence that says what happens there
   */
  public void checkSwitches(String consequence) {
    warnOfSwitches(
        sw -> sw.hasOvsExtensions() ? Stream.empty() : Stream.of(limitationOf(sw)),
        (reason, switches) ->
            "%s, unlike %s (%s). %s".formatted(Policy.REQUIREMENT, switches, reason, consequence));
  }

  /** Records one warning for each cause, with the switches that have it. */
  private void warnOfSwitches(
      Function<SwitchInfo, Stream<String>> causes, BinaryOperator<String> warning) {
    Map<String, List<DatapathId>> byCause = new TreeMap<>();
    for (SwitchInfo sw : topology.switches().values()) {
      causes
          .apply(sw)
          .distinct()
          .forEach(cause -> byCause.computeIfAbsent(cause, any -> new ArrayList<>()).add(sw.id()));
    }
    byCause.forEach((cause, ids) -> warn(warning.apply(cause, describeSwitches(ids))));
  }

  /** Records an error if another app already answers for an address. */
  public void requireAddressUnclaimed(InetAddress address, int vlan, String app) {
    virtualAddresses
        .get()
        .forEach((taken, owner) -> {
          if (taken.address().equals(address) && taken.vlan() == vlan && !owner.equals(app)) {
            error(
                "the app "
                    + owner
                    + " already has the address "
                    + IpPrefix.of(address)
                    + ". Choose another one");
          }
        });
  }

  private static String limitationOf(SwitchInfo sw) {
    if (sw.version() == OpenFlowVersion.OF_1_0) {
      return "OpenFlow 1.0";
    }

    return sw.hasAllTables()
        ? "not Open vSwitch"
        : "only " + sw.tables() + (sw.tables() == 1 ? " table" : " tables");
  }

  private static String describeSwitches(List<DatapathId> ids) {
    String names =
        ids.stream()
            .limit(MAX_NAMED_SWITCHES)
            .map(DatapathId::toString)
            .collect(Collectors.joining(", "));
    String more =
        ids.size() > MAX_NAMED_SWITCHES
            ? " and " + (ids.size() - MAX_NAMED_SWITCHES) + " more"
            : "";
    return (ids.size() == 1 ? "switch " : "switches ") + names + more;
  }

  /** Records an error for the rules of users whose outputs this policy could not check. */
  public void checkBundles() {
    topology.switches().keySet().stream()
        .flatMap(dpid ->
            DesiredRules.rulesOn(
                network, dpid, rule -> RuleConflicts.bundlesEdgePorts(rule, topology)))
        .limit(MAX_NAMED_SWITCHES)
        .forEach(rule -> error(RuleConflicts.explainBundle(rule)));
  }

  /**
   * Completes the check and returns all findings. If switches have rejected rules of the app, it
   * first adds one warning per reason.
   */
  public List<Finding> finish(String owner) {
    warnOfSwitches(
        sw ->
            DesiredRules.entries(network, sw.id(), owner)
                .filter(entry -> entry.state() == FlowState.FAILED)
                .map(DesiredEntry::reason),
        (reason, switches) ->
            "not fully in force: %s refused rules (%s). See 'vantage flow list --state FAILED'"
                .formatted(switches, reason));
    return List.copyOf(found);
  }
}
