package io.vantage.server.cli.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Keeps secrets out of a bug report. Not thread-safe. */
final class Secrets {
  static final String REMOVED = "(removed)";

  /** Removing shorter values everywhere would garble the logs. */
  private static final int MIN_LENGTH = 6;

  private static final String WORD =
      "(?i:passw(?:or)?d|pwd|passphrase|secret|token|credential|authorization|community"
          + "|(?:api|access|private)[-_.]?key)";
  private static final Pattern NAME = Pattern.compile(WORD + "|(?i:key)$");

  /**
   * Quotes are escaped in a JSON log. A value without quotes takes the rest of its line, or the
   * next if that is indented.
   */
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "("
              + WORD
              + "[\\w.-]{0,40}+\\\\?[\"']? *+[:=] *+(?:\\R[ \\t]++)?+|\\b(?i:bearer) ++)(?:(\")(?:[^\"\\\\\\n]|\\\\.)*+|.*)");

  private static final Pattern LOGIN_IN_URL = Pattern.compile("(?<=://)[^/\\s\"]{1,500}(?=@)");
  private static final Pattern PRIVATE_KEY =
      Pattern.compile(
          "-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*-----|\\z)", Pattern.DOTALL);

  /** The longest first, since it may contain another one. */
  private final Set<String> known =
      new TreeSet<>(
          Comparator.comparing(String::length).reversed().thenComparing(Comparator.naturalOrder()));

  /**
   * Returns settings whose meaning Vantage does not know, without their texts. Those with a name
   * like "password" lose numbers too, and are from now on removed from all {@link #without texts}.
   */
  JsonNode masked(String name, JsonNode value) {
    if (value instanceof ObjectNode object) {
      ObjectNode copy = object.objectNode();
      object.forEachEntry((key, each) -> copy.set(key, masked(name + "." + key, each)));
      return copy;
    } else if (value instanceof ArrayNode array) {
      return array.arrayNode().addAll(array.valueStream().map(each -> masked(name, each)).toList());
    }
    boolean isSecret = NAME.matcher(name).find();
    if (isSecret && value.asText().length() >= MIN_LENGTH) {
      known.add(value.asText());
      known.add(value.toString().replaceAll("^\"|\"$", "")); // as JSON escapes it
    }
    return isSecret || value.isTextual() ? TextNode.valueOf(REMOVED) : value;
  }

  /** Returns a text without known secrets, private keys, logins in URLs and "password=...". */
  String without(String text) {
    String rest = PRIVATE_KEY.matcher(text).replaceAll(REMOVED);
    for (String secret : known) {
      rest = rest.replace(secret, REMOVED);
    }
    rest = LOGIN_IN_URL.matcher(rest).replaceAll(REMOVED);
    return ASSIGNMENT.matcher(rest).replaceAll("$1$2" + REMOVED);
  }
}
