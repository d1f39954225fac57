package io.vantage.apps.policy;

import com.google.common.base.Ascii;
import io.vantage.apps.support.AddressResponder;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.MatchField;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.CheckedSettings.Finding;
import io.vantage.northbound.DesiredRules;
import io.vantage.path.Paths;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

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
  private final Set<Finding> found = new LinkedHashSet<>();
  private final Set<Endpoint> reportedUnknownHosts = new HashSet<>();
  private String messagePrefix;

  public Findings(NetworkView network, String setting) {
    this.network = network;
    this.topology = network.topology();
    this.paths = new Paths(() -> topology);
    this.setting = setting;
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

  /** Returns whether a port exists, and records a warning if it does not. */
  public boolean checkPortExists(ConnectPoint port) {
    boolean exists = topology.ports().containsKey(port);
    if (findSwitch(port.dpid()).isPresent() && !exists) {
      warn("switch " + port.dpid() + " has no port " + port.port());
    }
    return exists;
  }

  /** Returns the port at the other end of a port's link, if it has one. */
  public Optional<ConnectPoint> peerPortOf(ConnectPoint port) {
    return paths.portsOnSameLan(port).stream().filter(other -> !other.equals(port)).findFirst();
  }

  /**
   * Checks that the switches support a selector, and warns once about each of its unknown hosts.
   *
   * @param consequence what happens while the host is unknown, as the end of the warning
   */
  public void checkSelector(TrafficSelector traffic, String consequence) {
    if (!traffic.equals(traffic.withoutExtensions())) {
      reportSwitches(
          sw -> !sw.canResubmit(),
          "ranges of ports and ICMP types need Open vSwitch, with OpenFlow 1.3",
          this::error);
    }
    for (Endpoint endpoint : List.of(traffic.src(), traffic.dst())) {
      if (endpoint.isHost()
          && endpoint.hosts(topology).isEmpty()
          && reportedUnknownHosts.add(endpoint)) {
        warn("host " + endpoint + " is not known. Until it is, " + consequence);
      }
    }
  }

  /**
   * Warns about the switches that lack a feature.
   *
   * @param consequence what that means for those switches
   */
  public void checkSwitches(Predicate<SwitchInfo> lacksFeature, String consequence) {
    reportSwitches(lacksFeature, consequence, this::warn);
  }

  /** Records an error if a switch has no connection tracking, which a feature needs. */
  public void requireConnectionTracking(String feature) {
    reportSwitches(
        sw -> !sw.tracksConnections(),
        feature + " needs the connection tracking of Open vSwitch, with OpenFlow 1.3",
        this::error);
  }

  /**
   * Records an error if another app already makes the switches answer address resolution requests
   * for the responder's IP address.
   */
  public void requireAddressUnclaimed(AddressResponder responder, String app) {
    topology.switches().values().stream()
        .flatMap(sw -> network.flow(responder.rules(sw).get(0).key()).stream())
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(entry -> entry.rule().owner())
        .filter(owner -> !owner.equals(app))
        .findFirst()
        .ifPresent(
            owner ->
                error(
                    "the app "
                        + owner
                        + " already has the address "
                        + IpPrefix.of(responder.address())
                        + ". Choose another one"));
  }

  private void reportSwitches(
      Predicate<SwitchInfo> lacksFeature, String consequence, Consumer<String> report) {
    Map<String, List<DatapathId>> byReason = new TreeMap<>();
    topology.switches().values().stream()
        .filter(lacksFeature)
        .forEach(
            sw ->
                byReason.computeIfAbsent(limitationOf(sw), any -> new ArrayList<>()).add(sw.id()));
    byReason.forEach(
        (reason, ids) ->
            report.accept(describeSwitches(ids) + " (" + reason + "): " + consequence));
  }

  private static String limitationOf(SwitchInfo sw) {
    if (sw.version() == OpenFlowVersion.OF_1_0) {
      return "OpenFlow 1.0";
    }
    // If the switch has enough tables, the only other feature that it can lack is resubmitting
    // packets, which needs Open vSwitch.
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

  /**
   * Warns about flow rules that forward packets before the packets reach the flow table of this
   * policy.
   *
   * @param stage identifies the flow table of the policy
   */
  public void checkBypasses(Stage stage) {
    Map<String, List<DatapathId>> byOwner = new TreeMap<>();
    for (SwitchInfo sw : topology.switches().values()) {
      DesiredRules.rulesOn(
              network,
              sw.id(),
              rule ->
                  rule.table() < sw.table(stage)
                      || (stage == Stage.ACCESS
                          && rule.table() == 0
                          && rule.priority() > TableLayout.POLICY_FLOOR_PRIORITY
                          // An access list lets ARP pass anyway.
                          && !rule.match().fields().contains(MatchField.ARP)))
          .filter(Findings::forwards)
          .map(FlowRule::owner)
          .distinct()
          .forEach(owner -> byOwner.computeIfAbsent(owner, any -> new ArrayList<>()).add(sw.id()));
    }
    byOwner.forEach(
        (owner, ids) ->
            warn(
                "rules of "
                    + owner
                    + " on "
                    + describeSwitches(ids)
                    + " forward packets before this setting is applied to them. "
                    + (topology.switches().get(ids.get(0)).supportsPolicyTables()
                        ? "Put them into table " + Stage.FORWARDING.ordinal()
                        : "Give them a priority below " + TableLayout.POLICY_FLOOR_PRIORITY)));
  }

  private static boolean forwards(FlowRule rule) {
    return rule.gotoTable().isEmpty()
        && !rule.owner().equals(Egress.MIRROR)
        && rule.actions().stream()
            .anyMatch(
                action ->
                    action instanceof Action.ToGroup
                        || (action instanceof Action.Output output
                            && output.port() != PortNumbers.CONTROLLER));
  }

  /**
   * Completes the check and returns all findings. If switches have rejected rules of the app, it
   * first adds one warning per reason.
   */
  public List<Finding> finish(String owner) {
    Map<String, List<DatapathId>> byReason = new TreeMap<>();
    for (DatapathId dpid : topology.switches().keySet()) {
      DesiredRules.entries(network, dpid, owner)
          .filter(entry -> entry.state() == FlowState.FAILED)
          .map(DesiredEntry::reason)
          .distinct()
          .forEach(reason -> byReason.computeIfAbsent(reason, any -> new ArrayList<>()).add(dpid));
    }
    byReason.forEach(
        (reason, ids) ->
            warn(
                "not fully in force: "
                    + describeSwitches(ids)
                    + " refused rules ("
                    + reason
                    + "). See 'vantage flow list --state FAILED'"));
    return List.copyOf(found);
  }
}
