package io.vantage.testbed.topology;

import io.vantage.model.DatapathId;
import io.vantage.testbed.topology.TopologySpec.SwitchNode;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts the locations of switches and replicas into configuration values for the map in the web
 * UI.
 */
public final class Locations {
  private Locations() {}

  /**
   * Returns the values by key. A key is {@code place.} followed by a datapath ID or the name of a
   * replica. Switches without coordinates are omitted.
   *
   * @param replicas for r1, r2 and so on, the number of the switch at the replica's site. The array
   *     may be empty.
   */
  public static Map<String, String> of(TopologySpec topology, int[] replicas) {
    Map<String, SwitchNode> nodes = new LinkedHashMap<>();
    for (SwitchNode node : topology.switches()) {
      nodes.put(new DatapathId(node.datapathId()).toString(), node);
    }
    for (int i = 0; i < replicas.length; i++) {
      nodes.put("r" + (i + 1), topology.switches().get(replicas[i]));
    }
    Map<String, String> values = new LinkedHashMap<>();
    nodes.forEach((name, node) ->
        node.coordinates().ifPresent(at -> values.put("place." + name, value(node.label(), at))));
    return values;
  }

  private static String value(String name, Coordinates at) {
    ObjectNode location = JsonNodeFactory.instance.objectNode().put("name", name);
    return location.put("latitude", at.latitude()).put("longitude", at.longitude()).toString();
  }
}
