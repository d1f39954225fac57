package io.vantage.server.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.vantage.runtime.apps.Apps;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.schema.Operation;
import io.vantage.server.apps.Secrets;
import io.vantage.server.backup.ExportText;
import io.vantage.server.http.HttpExchange;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Removes secret settings from the bodies of requests, for the audit log. A body that cannot be
 * read is left out, because a secret could be anywhere in it.
 */
record AuditedBodies(Secrets secrets) {
  /** Of a larger body, only the hash is recorded, so that it is not parsed twice. */
  private static final int MAX_PARSED_BYTES = 256 << 10;

  private static final byte[] NOTHING = {};

  /** Returns what may be recorded of a body. */
  byte[] of(HttpExchange request, byte[] body) {
    try {
      return switch (request.template().replace(Operation.PREFIX, "")) {
        case "apps/{app}/settings" ->
            body.length > MAX_PARSED_BYTES
                ? hashOf(body)
                : ofSettings(request.pathParameters().get("app"), body);
        case "import" -> body.length > MAX_PARSED_BYTES ? hashOf(body) : ofImport(body);
        case "configuration/{key}" ->
            request.pathParameters().get("key").startsWith(Apps.KEY_PREFIX) ? NOTHING : body;
        default -> body;
      };
    } catch (JacksonException | ApiException unreadable) {
      return NOTHING;
    }
  }

  private static byte[] hashOf(byte[] body) {
    return ("... sha256:" + Hashing.sha256().hashBytes(body)).getBytes(UTF_8);
  }

  private byte[] ofSettings(String app, byte[] body) {
    if (!(Json.MAPPER.readTree(body) instanceof ObjectNode settings)) {
      return NOTHING;
    }
    return secrets.areAmong(app, settings) ? Json.write(secrets.hide(app, settings)) : body;
  }

  /** Keeps the section of an app only as far as it has the right form. */
  private byte[] ofImport(byte[] body) {
    if (!(ExportText.parse(body) instanceof ObjectNode document) || !document.has("format")) {
      return NOTHING;
    }
    for (Map.Entry<String, JsonNode> app : document.path("apps").properties()) {
      ObjectNode kept = document.objectNode();
      if (app.getValue().path("running").isBoolean()) {
        kept.set("running", app.getValue().path("running"));
      }
      if (app.getValue().path("settings") instanceof ObjectNode settings) {
        kept.set("settings", secrets.hide(app.getKey(), settings));
      }
      app.setValue(kept);
    }
    return Json.write(document);
  }
}
