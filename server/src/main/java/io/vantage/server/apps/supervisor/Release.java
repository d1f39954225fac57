package io.vantage.server.apps.supervisor;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Identifies one version of an installed app.
 *
 * @param version the version in its jar's manifest
 * @param sha256 the SHA-256 of its jar
 * @param size the size of its jar in bytes
 */
public record Release(String version, String sha256, int size) {
  /** The version of every Python app. */
  public static final String PYTHON = "python";

  public static final Release BUILT_IN = new Release("", "", 0);

  public boolean isPython() {
    return version.equals(PYTHON);
  }

  ObjectNode writeTo(ObjectNode node) {
    return node.put("version", version).put("sha256", sha256).put("size", size);
  }

  static Release readFrom(JsonNode node) {
    return new Release(
        node.path("version").asString(), node.path("sha256").asString(), node.path("size").asInt());
  }
}
