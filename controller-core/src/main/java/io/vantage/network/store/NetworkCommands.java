package io.vantage.network.store;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.AppTables;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.AddFlows;
import io.vantage.network.NetworkCommand.RemoveFlows;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkCommand.ReportFlows;
import io.vantage.network.NetworkCommand.ReportGroups;
import io.vantage.network.NetworkCommand.ReportMeters;
import io.vantage.network.NetworkView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Builds the commands for many rules on any switches. The rules are grouped by switch, kept in
 * order, and split so that each command fits into a log entry. Each command is atomic, but several
 * commands together are not.
 */
public final class NetworkCommands {
  /** The maximum length of an encoded command in bytes. It is below the limit of a log entry. */
  public static final int MAX_BYTES = 48 * 1024;

  private NetworkCommands() {}

  public static List<AddFlows> addFlows(Collection<FlowRule> rules) {
    return bySwitch(rules, FlowRule::dpid, AddFlows::new);
  }

  /** Returns the same for the rules of an app, which must not replace or hide those of others. */
  public static List<NetworkCommand.AddAppFlows> addAppFlows(
      Collection<FlowRule> rules, NetworkView view) {
    List<String> apps = List.copyOf(AppTables.all(view).values());
    return bySwitch(
        rules, FlowRule::dpid, (dpid, part) -> new NetworkCommand.AddAppFlows(dpid, part, apps));
  }

  public static List<RemoveFlows> removeFlows(Collection<FlowKey> keys) {
    return bySwitch(keys, FlowKey::dpid, RemoveFlows::new);
  }

  public static List<ReportFlows> reportFlows(Collection<Report<FlowKey>> reports) {
    return bySwitch(reports, report -> report.key().dpid(), ReportFlows::new);
  }

  public static List<ReportGroups> reportGroups(DatapathId dpid, List<Report<Integer>> reports) {
    return bySwitch(reports, _ -> dpid, ReportGroups::new);
  }

  public static List<ReportMeters> reportMeters(DatapathId dpid, List<Report<Integer>> reports) {
    return bySwitch(reports, _ -> dpid, ReportMeters::new);
  }

  private static <T, C extends NetworkCommand> List<C> bySwitch(
      Collection<T> items,
      Function<T, DatapathId> dpid,
      BiFunction<DatapathId, List<T>, C> command) {
    List<C> commands = new ArrayList<>();
    items.stream()
        .collect(groupingBy(dpid, TreeMap::new, toList()))
        .forEach((id, all) -> split(all, part -> command.apply(id, part), commands));
    return commands;
  }

  /**
   * Adds one command for all items, or several if they do not fit into one log entry. A single item
   * that is too large is refused later, when it is submitted.
   */
  static <T, C extends NetworkCommand> void split(
      List<T> items, Function<List<T>, C> command, List<C> into) {
    C whole = command.apply(items);
    if (items.size() < 2 || fits(whole)) {
      into.add(whole);
    } else {
      int half = items.size() / 2;
      split(items.subList(0, half), command, into);
      split(items.subList(half, items.size()), command, into);
    }
  }

  private static boolean fits(NetworkCommand command) {
    try {
      return NetworkTypes.CODEC.encode(command).length <= MAX_BYTES;
    } catch (IllegalArgumentException e) {
      return false; // it exceeds even the limit of the codec
    }
  }
}
