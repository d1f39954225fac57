package io.vantage.server.switches;

import static io.vantage.server.switches.Ovsdb.elements;
import static io.vantage.server.switches.Ovsdb.get;
import static io.vantage.server.switches.Ovsdb.select;
import static io.vantage.server.switches.Ovsdb.whereRowIs;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import com.google.common.primitives.Longs;
import io.vantage.model.Port;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * A snapshot of the queues of one bridge, read from its database (see ovs-vswitchd.conf.db(5)). A
 * change replaces all queue rows of a port in one transaction, which fails if another client has
 * changed them since the snapshot. Use an instance on one thread, and for at most one change.
 */
final class QosTables {
  private static final List<String> TABLES = List.of("Bridge", "Port", "Interface", "QoS", "Queue");
  private static final List<?> OWNER_MARK = List.of("map", List.of(List.of("owner", "vantage")));

  private final Ovsdb database;

  /** All rows, by table name and UUID. */
  private final Table<String, JsonNode, JsonNode> rows = HashBasedTable.create();

  /** The rows of the bridge's ports, by OpenFlow number. */
  private final Map<Integer, JsonNode> ports = new TreeMap<>();

  private final boolean inUserspace;

  /**
   * Reads the tables of the bridge that has a port.
   *
   * @param anyPort any port of the switch. Its MAC address distinguishes the switch from others
   *     with the same datapath ID.
   * @throws IOException if the database cannot be read or does not contain the switch
   */
  QosTables(Ovsdb database, Port anyPort) throws IOException {
    this.database = database;
    JsonNode read =
        database.transact(
            List.of(
                select("Bridge", "_uuid", "datapath_id", "datapath_type", "ports"),
                select("Port", "_uuid", "name", "interfaces", "qos"),
                select("Interface", "_uuid", "ofport", "mac_in_use"),
                select("QoS", "_uuid", "queues", "other_config", "external_ids"),
                select("Queue", "_uuid", "other_config", "external_ids")));
    for (int i = 0; i < TABLES.size(); i++) {
      for (JsonNode row : read.path(i).path("rows")) {
        rows.put(TABLES.get(i), row.path("_uuid"), row);
      }
    }
    JsonNode bridge =
        rows.row("Bridge").values().stream()
            .filter(row -> row.path("datapath_id").asString("").equals(anyPort.dpid().toString()))
            .filter(row ->
                referencedRows(row, "ports", "Port").anyMatch(port -> isSamePort(port, anyPort)))
            .findFirst()
            .orElseThrow(() -> new IOException("a database of other switches"));
    inUserspace = bridge.path("datapath_type").asString("").equals("netdev");
    for (JsonNode port : referencedRows(bridge, "ports", "Port").toList()) {
      referencedRows(port, "interfaces", "Interface")
          .forEach(each -> ports.put(each.path("ofport").asInt(0), port));
    }
  }

  private boolean isSamePort(JsonNode port, Port expected) {
    return referencedRows(port, "interfaces", "Interface")
        .anyMatch(each ->
            each.path("ofport").asInt(0) == expected.number()
                && each.path("mac_in_use").asString("").equals(expected.mac().toString()));
  }

  /** Returns the rows of a table to which a column refers. */
  private Stream<JsonNode> referencedRows(JsonNode row, String column, String table) {
    return elements(row.path(column)).map(rows.row(table)::get).filter(Objects::nonNull);
  }

  /** Returns whether the bridge has the userspace datapath. */
  boolean isInUserspace() {
    return inUserspace;
  }

  /** Returns the queues of all ports, including queues that Vantage did not create. */
  List<PortQueue> all() {
    return ports.keySet().stream().flatMap(port -> of(port).stream()).toList();
  }

  List<PortQueue> of(int port) {
    List<PortQueue> queues = new ArrayList<>();
    for (JsonNode qos : referencedRows(ports.get(port), "qos", "QoS").toList()) {
      for (JsonNode pair : elements(qos.path("queues")).toList()) {
        JsonNode queue = rows.row("Queue").getOrDefault(pair.path(1), MissingNode.getInstance());
        queues.add(
            new PortQueue(
                port,
                pair.path(0).asInt(0),
                kbps(queue, "min-rate"),
                kbps(queue, "max-rate"),
                kbps(qos, "max-rate")));
      }
    }
    return queues;
  }

  private static long kbps(JsonNode row, String key) {
    return Optional.ofNullable(Longs.tryParse(get(row.path("other_config"), key))).orElse(0L)
        / 1000;
  }

  /** Throws a {@link RefusedException} if Vantage has not created the queues of a port. */
  void requireOwnQueues(int number) {
    JsonNode port = ports.get(number);
    if (!referencedRows(port, "qos", "QoS").allMatch(QosTables::isOwnedByVantage)) {
      throw new RefusedException(
          "others have set up the queues of this port. To give those up, type on its machine: sudo"
              + " ovs-vsctl clear port "
              + port.path("name").asString("")
              + " qos");
    }
  }

  /**
   * Replaces the queues of a port, and waits until the switch has applied the change.
   *
   * @param portKbps the total rate of the port. It overrides {@link PortQueue#portKbps} of the
   *     queues.
   */
  void replace(int number, List<PortQueue> queues, long portKbps) throws IOException {
    JsonNode port = ports.get(number);
    List<Map<String, ?>> steps = new ArrayList<>();
    steps.add(await("Port", whereRowIs(port), List.of(Map.of("qos", port.path("qos"))), "qos", 0));
    List<Object> queuesById = new ArrayList<>();
    for (PortQueue queue : queues) {
      String name = "queue" + queue.id();
      steps.add(insert("Queue", name, rates(queue.minKbps(), queue.maxKbps())));
      queuesById.add(List.of(queue.id(), List.of("named-uuid", name)));
    }
    Object qos = List.of("set", List.of());
    if (!queues.isEmpty()) {
      Map<String, Object> row = rates(0, portKbps);
      row.putAll(Map.of("type", "linux-htb", "queues", List.of("map", queuesById)));
      steps.add(insert("QoS", "qos", row));
      qos = List.of("named-uuid", "qos");
    }
    steps.add(
        Map.of(
            "op", "update", "table", "Port", "where", whereRowIs(port), "row", Map.of("qos", qos)));
    steps.addAll(deletions(port));
    commit(steps);
  }

  /**
   * Returns operations that delete the rows that Vantage created and no other port uses. Such rows
   * remain when a bridge is deleted, for example by Mininet.
   */
  private List<Map<String, ?>> deletions(JsonNode port) {
    Set<JsonNode> used = new HashSet<>();
    rows.row("Port").values().stream()
        .filter(other -> !other.equals(port))
        .forEach(other -> used.add(other.path("qos")));
    List<Map<String, ?>> deletions = new ArrayList<>();
    for (String table : List.of("QoS", "Queue")) {
      for (JsonNode row : rows.row(table).values()) {
        if (isOwnedByVantage(row) && !used.contains(row.path("_uuid"))) {
          deletions.add(Map.of("op", "delete", "table", table, "where", whereRowIs(row)));
        } else {
          elements(row.path("queues")).forEach(pair -> used.add(pair.path(1)));
        }
      }
    }
    return deletions;
  }

  /**
   * Commits a transaction, and waits until the switch has applied it. Like ovs-vsctl, it increments
   * next_cfg and waits until the switch has copied the value to cur_cfg.
   */
  private void commit(List<Map<String, ?>> steps) throws IOException {
    List<?> increment = List.of(List.of("next_cfg", "+=", 1));
    steps.add(
        Map.of(
            "op", "mutate", "table", "Open_vSwitch", "where", List.of(), "mutations", increment));
    steps.add(select("Open_vSwitch", "next_cfg"));
    long next = database.transact(steps).path(steps.size() - 1).at("/rows/0/next_cfg").asLong(0);
    List<?> behind = List.of(List.of("cur_cfg", "<", next));
    long longerThanTheSession = 2 * Ovsdb.SESSION_TIMEOUT.toMillis();
    database.transact(
        List.of(await("Open_vSwitch", behind, List.of(), "cur_cfg", longerThanTheSession)));
  }

  private static boolean isOwnedByVantage(JsonNode row) {
    return get(row.path("external_ids"), "owner").equals("vantage");
  }

  private static Map<String, Object> rates(long minKbps, long maxKbps) {
    List<?> rates =
        Map.of("min-rate", minKbps, "max-rate", maxKbps).entrySet().stream()
            .filter(rate -> rate.getValue() > 0)
            .map(rate -> List.of(rate.getKey(), Long.toString(1000 * rate.getValue())))
            .toList();
    return new HashMap<>(Map.of("other_config", List.of("map", rates), "external_ids", OWNER_MARK));
  }

  private static Map<String, ?> insert(String table, String name, Map<String, ?> row) {
    return Map.of("op", "insert", "table", table, "uuid-name", name, "row", row);
  }

  /**
   * Returns a wait operation (RFC 7047, section 5.2.6). It fails unless a query returns the given
   * result within the timeout.
   */
  private static Map<String, ?> await(
      String table, List<?> where, List<?> result, String column, long millis) {
    Map<String, Object> wait = new HashMap<>(select(table, column));
    wait.putAll(
        Map.of("op", "wait", "where", where, "until", "==", "rows", result, "timeout", millis));
    return wait;
  }
}
