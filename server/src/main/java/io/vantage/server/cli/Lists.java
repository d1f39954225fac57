package io.vantage.server.cli;

import static io.vantage.server.cli.JsonText.STATE;
import static io.vantage.server.cli.JsonText.fill;
import static io.vantage.server.cli.JsonText.text;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Ascii;
import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that list what the API lists: a path, and the columns of a table. */
final class Lists {
  private Lists() {}

  /** Returns the names of these commands, sorted. */
  static List<String> names() {
    return CommandLine.getCommandMethods(Lists.class, null).stream().map(Method::getName).toList();
  }

  /** The optional argument that limits a list to one switch. */
  static final class SwitchArgument {
    @Parameters(
        arity = "0..1",
        paramLabel = "SWITCH",
        description =
            "Datapath ID of one switch, for example 1 or 0000000000000001 (default: all switches).")
    Optional<String> id = Optional.empty();

    /**
     * Returns the API path of a list, for example {@code ports}, of the switch or of all switches.
     */
    String path(String parts) {
      return id.map(given -> "switches/" + ApiClient.encoded(given) + "/").orElse("") + parts;
    }
  }

  @Command(
      description = {
        "Lists the replicas of the cluster and the partitions that each one leads.",
        "* marks the replica that has answered."
      })
  static void replicas(@Mixin ReadOptions read) {
    read.list(
        "replicas",
        new Columns(
            "REPLICA={id}{local? *}, HOST=host, PORT=port, LEADS={leads}{drained? (drained)}"),
        (all, out) -> printUnready(read, out));
  }

  @Command(description = "Lists the partitions and their leaders.")
  static void partitions(@Mixin ReadOptions read) {
    read.list(
        "partitions",
        new Columns(
            "PARTITION=id, LEADER=leader, TERM=term, APPLIED=appliedIndex, SWITCHES=switches,"
                + " FAULT=fault"),
        (all, out) -> printUnready(read, out));
  }

  /** Says which replicas are dead or not ready. */
  private static void printUnready(ReadOptions read, PrintWriter out) {
    ReplicaCommand.unready(read.get("members"), replica -> true).forEach(out::println);
  }

  @Command(description = "Lists the known switches.")
  static void switches(@Mixin ReadOptions read) {
    read.list(
        "switches",
        new Columns("DPID=id, CONNECTED=connected, OPENFLOW=openflow, PORTS=ports")
            .with("PARTITION=partition, MASTER={master}[ via {via}], SOFTWARE=software"),
        (switches, out) -> {
          if (switches.isEmpty()) {
            out.println(
                "No switch has connected. If Mininet is running, 'vantage doctor' shows why.");
          }
          Map<String, String> problems = new LinkedHashMap<>();
          for (JsonNode each : switches) {
            if (each.has("problem")) {
              String id = text(each.path("id"));
              problems.merge(text(each.path("problem")), id, (one, more) -> one + ", " + more);
            }
          }
          problems.forEach((problem, ids) -> out.println(ids + ": " + problem));
          if (switches.valueStream().anyMatch(each -> !is(each, "connected"))) {
            out.println(
                "'vantage switch forget ID' removes a switch that will not come back, --all every one.");
          }
        });
  }

  @Command(description = "Lists the ports of all switches or one.")
  static void ports(@Mixin ReadOptions read, @Mixin SwitchArgument dpid) {
    read.list(
        dpid.path("ports"),
        new Columns("SWITCH=dpid, PORT=port, NAME=name, MAC=mac, UP=up")
            .with("MBPS", each -> each.path("speedKbps").asLong() / 1000));
  }

  @Command(
      description =
          "Lists the active alarms: unreachable replicas and switches, loss of the majority, damped ports, and"
              + " port alarms raised by the statistics app.")
  static void alarms(@Mixin ReadOptions read) {
    read.list(
        "alarms", new Columns("SWITCH=dpid, PORT=port, ALARM=kind, SINCE=since, DETAILS=what"));
  }

  @Command(description = "Lists the links between switches, one line per direction.")
  static void links(@Mixin ReadOptions read) {
    read.list("links", new Columns("FROM=from, TO=to"));
  }

  @Command(description = "Lists the known hosts.")
  static void hosts(@Mixin ReadOptions read) {
    read.list(
        "hosts",
        new Columns("MAC=mac")
            .with("VLAN", each -> each.path("vlan").asInt() == 0 ? "-" : text(each.path("vlan")))
            .with("ADDRESSES=addresses, NAME=name, LOCATION=location, SINCE=since"),
        (hosts, out) -> {
          if (hosts.isEmpty()) {
            out.println(
                "The forwarding app learns a host when it sends a packet; learning-switch learns"
                    + " none.");
            String before =
                read.get("apps")
                    .path("apps")
                    .valueStream()
                    .filter(app -> !is(app, "broughtAlong"))
                    .filter(app -> app.path("wanted").asText().equals("running"))
                    .map(app -> text(app.path("name")))
                    .collect(joining(", "));
            if (!before.isEmpty()) {
              out.println("forwarding sees only packets that these apps pass on: " + before);
            }
          }
        });
  }

  @Command(description = "Shows each switch with its neighbours and hosts.")
  static void topology(@Mixin ReadOptions read) {
    read.print(
        "topology",
        (answer, out) ->
            new Columns("DPID=id")
                .with(
                    "NEIGHBOURS (LOCAL PORT)",
                    each -> at(each, answer.path("links"), "from", "{to/dpid} ({from/port})"))
                .with(
                    "HOSTS (LOCAL PORT)",
                    each -> at(each, answer.path("hosts"), "location", "{mac} ({location/port})"))
                .print(answer.path("switches"), out));
  }

  /** Returns what is at a switch. */
  private static String at(JsonNode sw, JsonNode all, String place, String template) {
    String names =
        all.valueStream()
            .filter(each -> each.path(place).path("dpid").equals(sw.path("id")))
            .map(each -> fill(template, each))
            .collect(joining(", "));
    return names.isEmpty() ? "-" : names;
  }

  @Command(
      description = {
        "Lists the flow rules of all switches or one, and whether the switches have confirmed them.",
        "PACKETS is '-' until the switch's master has read the counters."
      })
  static void flows(
      @Mixin ReadOptions read,
      @Mixin SwitchArgument dpid,
      @Option(
              names = "--state",
              paramLabel = "STATE",
              description =
                  "Only rules in this state: PENDING_ADD, ADDED, PENDING_REMOVE or FAILED.")
          Optional<String> state,
      @Option(
              names = "--owner",
              paramLabel = "OWNER",
              description = "Only rules of this owner, for example an app.")
          Optional<String> owner,
      @Option(
              names = "--all",
              description =
                  "Also lists rules that are only on the switches: those of other controllers, and"
                      + " short-lived ones of apps. Shows at most about 10,000"
                      + " per switch.")
          boolean all) {
    read.list(
        ApiClient.query(dpid.path("flows?all=" + all), Map.of("state", state, "owner", owner)),
        new Columns("SWITCH=dpid, TABLE=table, PRIORITY=priority")
            .with("MATCH", Lists::match)
            .with("ACTIONS", Lists::actions)
            .with("STATE=" + STATE + ", PACKETS=packets")
            .with(
                "OWNER",
                each ->
                    fill(is(each, "foreign") ? "(foreign, cookie {cookie})" : "{owner}", each)));
  }

  static String match(JsonNode flow) {
    String match = flow.path("match").isEmpty() ? "" : text(flow.path("match"));
    String all = match + fill("[ (not shown: {unknownFields})]", flow);
    return all.isEmpty() ? "any" : all.strip();
  }

  /** Returns what a rule does with packets. */
  static String actions(JsonNode flow) {
    String actions =
        fill(
            "[{actions}][ meter:{meter}][ goto_table:{gotoTable}][ (not shown: {unknownActions})]",
            flow);
    return actions.isEmpty() ? "drop" : actions.strip();
  }

  @Command(description = "Lists the groups of all switches or one, with their states and counters.")
  static void groups(@Mixin ReadOptions read, @Mixin SwitchArgument dpid) {
    read.list(
        dpid.path("groups"),
        new Columns("SWITCH=dpid, GROUP=id, TYPE=type")
            .with("BUCKETS", each -> buckets(each.path("buckets")))
            .with("STATE=" + STATE + ", PACKETS=packets, BYTES=bytes, BY BUCKET=bucketPackets")
            .with("OWNER=owner"));
  }

  /** Formats buckets; equal ones appear once with their count, as {@code 21*[output:1]}. */
  private static String buckets(JsonNode buckets) {
    Map<String, Integer> numbers = new LinkedHashMap<>();
    buckets.forEach(each -> numbers.merge("[" + text(each.path("actions")) + "]", 1, Integer::sum));
    return numbers.entrySet().stream()
        .map(same -> same.getValue() == 1 ? same.getKey() : same.getValue() + "*" + same.getKey())
        .collect(joining(" "));
  }

  @Command(description = "Lists the meters of all switches or one, with their states and counters.")
  static void meters(@Mixin ReadOptions read, @Mixin SwitchArgument dpid) {
    read.list(
        dpid.path("meters"),
        new Columns("SWITCH=dpid, METER=id, RATE=rate, UNIT=unit, BURST=burst")
            .with("STATE=" + STATE + ", PACKETS=packets, BYTES=bytes, DROPPED=droppedPackets")
            .with("OWNER=owner"));
  }

  @Command(description = "Lists the intents and their state.")
  static void intents(@Mixin ReadOptions read) {
    read.list(
        "intents",
        new Columns("INTENT=id, TYPE=type")
            .with("FROM", each -> end(each, "a", "ingress"))
            .with("TO", each -> end(each, "b", "egress"))
            .with("STATE=state")
            .with("LINKS", each -> length(each.at("/paths/0/links")))
            .with("BACKUP", each -> length(each.at("/paths/0/backup")))
            .with("REASON=[{reason}][{paths/0/unprotected}]"));
  }

  /** Returns one end of an intent: a host, or one or more ports. */
  static String end(JsonNode intent, String host, String ports) {
    return text(intent.path(intent.has(host) ? host : ports)).replace(", ", ",");
  }

  private static String length(JsonNode list) {
    return list.isMissingNode() ? "-" : Integer.toString(list.size());
  }

  @Command(
      description = {
        "Lists the apps and their status on each replica.",
        "A packet goes to running apps in this ORDER, until one handles it.",
        "If an app has thrown exceptions, the last one follows, with the line of the app's code that"
            + " threw it."
      })
  static void apps(@Mixin ReadOptions read) {
    read.print("apps", AppCommand::print);
  }

  @Command(description = "Lists the valid tokens and logins.")
  static void tokens(@Mixin ReadOptions read) {
    read.list("tokens", new Columns("NAME=name, ROLE=role, KIND=kind, EXPIRES=expires"));
  }

  @Command(
      description = {
        "Lists who has changed what, and requests that were refused.",
        "Each replica keeps its part as JSON lines, in audit.jsonl in its data directory."
      })
  static void audit(
      @Mixin ReadOptions read,
      @Option(
              names = "--limit",
              paramLabel = "N",
              defaultValue = "100",
              description = "Number of entries, the latest ones (default: 100).")
          int limit,
      @Option(names = "--user", paramLabel = "NAME", description = "Only requests with this token.")
          Optional<String> user) {
    Columns columns =
        new Columns("TIME=time, REPLICA=replica, USER=user, FROM=from, STATUS=status")
            .with("REQUEST", Lists::request);
    read.print(
        ApiClient.query("audit?limit=" + limit, Map.of("user", user)),
        (answer, out) -> {
          read.warn(answer);
          columns.print(answer.path("entries"), out);
        });
  }

  /** Returns a request on one line, without anything that would control the terminal. */
  private static String request(JsonNode entry) {
    String text = fill("{method} {path}[ {body}]", entry).replaceAll("[\\s\\p{C}]+", " ");
    return Ascii.truncate(text, 200, "...");
  }

  private static boolean is(JsonNode item, String field) {
    return item.path(field).asBoolean();
  }
}
