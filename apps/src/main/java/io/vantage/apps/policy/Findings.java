package io.vantage.apps.policy;

import com.google.common.base.Ascii;
import io.vantage.apps.support.DesiredRules;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.DesiredEntry;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.IpPrefix;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.Topology;
import io.vantage.northbound.CheckedSettings.Finding;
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
 * Collects the problems that keep the lines of one setting from having their intended effect.
 * Create a new instance for each check.
 */
public final class Findings {
  /** The number of switches that a finding lists by ID. Further ones are only counted. */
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
  private final Set<Endpoint> unknown = new HashSet<>();
  private String context;

  public Findings(NetworkView network, String setting) {
    this.network = network;
    this.topology = network.topology();
    this.paths = new Paths(() -> topology);
    this.setting = setting;
    this.context = setting;
  }

  public Topology topology() {
    return topology;
  }

  public NetworkView network() {
    return network;
  }

  /** Runs a check on each line. Its findings quote the line. */
  public <T> void forEachLine(List<String> lines, Function<String, T> parser, Consumer<T> check) {
    for (String line : lines) {
      context = setting + " '" + Ascii.truncate(line, MAX_QUOTED_LENGTH, "...") + "'";
      check.accept(parser.apply(line));
      checkPrefixes(line);
    }
    context = setting;
  }

  /** Warns of a prefix such as 10.0.0.1/24, whose host bits are ignored. */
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
    found.add(new Finding(context + ": " + text, false));
  }

  /** Records a harmful finding, for which a change of the settings is refused. */
  public void refuse(String text) {
    found.add(new Finding(context + ": " + text, true));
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
  public boolean hasPort(ConnectPoint port) {
    boolean exists = topology.ports().containsKey(port);
    if (findSwitch(port.dpid()).isPresent() && !exists) {
      warn("switch " + port.dpid() + " has no port " + port.port());
    }
    return exists;
  }

  /** Returns the port at the other end of a port's link, if it has one. */
  public Optional<ConnectPoint> linkOf(ConnectPoint port) {
    return paths.portsOnSameLan(port).stream().filter(other -> !other.equals(port)).findFirst();
  }

  /** Warns once of each host in a selector that is not known. */
  public void checkHosts(TrafficSelector traffic, String consequence) {
    for (Endpoint end : List.of(traffic.src(), traffic.dst())) {
      if (end.isHost() && end.hosts(topology).isEmpty() && unknown.add(end)) {
        warn("host " + end + " is not known; until it is, " + consequence);
      }
    }
  }

  /**
   * Warns of the switches that lack a feature.
   *
   * @param consequence what that means for those switches
   */
  public void checkSwitches(Predicate<SwitchInfo> lacks, String consequence) {
    Map<String, List<DatapathId>> byReason = new TreeMap<>();
    topology.switches().values().stream()
        .filter(lacks)
        .forEach(sw -> byReason.computeIfAbsent(reason(sw), any -> new ArrayList<>()).add(sw.id()));
    byReason.forEach((reason, ids) -> warn(switches(ids) + " (" + reason + "): " + consequence));
  }

  private static String reason(SwitchInfo sw) {
    if (sw.version() == OpenFlowVersion.OF_1_0) {
      return "OpenFlow 1.0";
    }
    return sw.tables() > Stage.values().length
        ? "not Open vSwitch"
        : "only " + sw.tables() + (sw.tables() == 1 ? " table" : " tables");
  }

  private static String switches(List<DatapathId> ids) {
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

  /** Warns of rules that forward packets before they reach the policy of a stage. */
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
                          && rule.priority() > TableLayout.POLICY_FLOOR_PRIORITY))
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
                    + switches(ids)
                    + " forward packets before this applies; put them into table "
                    + Stage.FORWARDING.ordinal()));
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
   * Returns all findings, and adds one for each reason for which switches have rejected rules of
   * the app.
   */
  public List<Finding> withRejectedRulesOf(String owner) {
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
                    + switches(ids)
                    + " refused rules ("
                    + reason
                    + "); see 'vantage flow list --state FAILED'"));
    return List.copyOf(found);
  }
}
