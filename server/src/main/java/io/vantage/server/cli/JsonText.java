package io.vantage.server.cli;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Shows responses of the API to people. */
public final class JsonText {
  /** The template for the state of a flow rule, group, meter or app. */
  static final String STATE = "{state}[ ({reason})]";

  private static final Pattern FIELD =
      Pattern.compile("\\{([^{} ?]+)(?:(?: /(\\S+))? (%[^{}]+)|\\?([^{}:]*):?([^{}]*))?}");
  private static final Pattern OPTIONAL = Pattern.compile("\\[([^\\[\\]]*\\{([^{} ]+)[^\\[\\]]*)]");

  private JsonText() {}

  /** Returns an empty object, for the body of a request. */
  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /**
   * Fills in a template, for example {@code {switch/id} waited {pauseMs %.1f} ms[: {reason}]}.
   *
   * @param template has fields of the object in braces, also those of inner objects, and in square
   *     brackets what to leave out if the object lacks the field; {@code {up?up:down}} chooses by a
   *     field that is true or false, and {@code {bits /1e6 %.2f}} divides a number
   */
  public static String fill(String template, JsonNode object) {
    String present =
        OPTIONAL
            .matcher(template)
            .replaceAll(
                part ->
                    text(object.at("/" + part.group(2))).equals("-")
                        ? ""
                        : Matcher.quoteReplacement(part.group(1)));
    return FIELD
        .matcher(present)
        .replaceAll(
            field -> {
              JsonNode value = object.at("/" + field.group(1));
              String text = text(value);
              if (field.group(4) != null) {
                text = field.group(value.asBoolean() ? 4 : 5);
              } else if (field.group(3) != null && value.isNumber()) {
                double unit = field.group(2) == null ? 1 : Double.parseDouble(field.group(2));
                text = String.format(Locale.ROOT, field.group(3), value.asDouble() / unit);
              }
              return Matcher.quoteReplacement(text);
            });
  }

  /**
   * Returns a value as a table shows it: a list with commas, a port as {@code DPID/PORT}, other
   * objects as {@code NAME=VALUE,...}, and a dash if there is none.
   */
  static String text(JsonNode value) {
    if (value.isBoolean()) {
      return value.asBoolean() ? "yes" : "no";
    } else if (value.isArray() && !value.isEmpty()) {
      return value.valueStream().map(JsonText::text).collect(joining(", "));
    } else if (value.has("dpid") && value.has("port")) {
      return text(value.path("dpid")) + "/" + text(value.path("port"));
    } else if (value.isObject() && !value.isEmpty()) {
      return value.properties().stream()
          .map(field -> field.getKey() + "=" + text(field.getValue()))
          .collect(joining(","));
    }
    String text = value.isNull() ? "" : value.asText();
    return text.isEmpty() ? "-" : text;
  }
}
