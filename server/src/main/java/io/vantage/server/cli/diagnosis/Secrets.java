package io.vantage.server.cli.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Removes secrets from the files of a bug report. This class is not thread-safe. */
final class Secrets {
  static final String REMOVED = "(removed)";

  /**
   * The minimum length of a secret that is removed from all files. Removing shorter strings would
   * make the logs unreadable.
   */
  private static final int MIN_LENGTH = 6;

  private static final String SECRET_WORD =
      "(?i:passw(?:or)?d|pwd|passphrase|secret|token|credential|authorization|community"
          + "|(?:api|access|private)[-_.]?key)";
  private static final Pattern SECRET_NAME = Pattern.compile(SECRET_WORD + "|(?i:key)$");

  /**
   * Matches an assignment such as {@code password=...}. The quotes may be escaped, as in a JSON
   * log. An unquoted value extends to the end of its line, or is on the next line if that line is
   * indented.
   */
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "("
              + SECRET_WORD
              + "[\\w.-]{0,40}+\\\\?[\"']? *+[:=] *+(?:\\R[ \\t]++)?+|\\b(?i:bearer) ++)(?:(\")(?:[^\"\\\\\\n]|\\\\.)*+|.*)");

  private static final Pattern LOGIN_IN_URL = Pattern.compile("(?<=://)[^/\\s\"]{1,500}(?=@)");
  private static final Pattern PRIVATE_KEY =
      Pattern.compile(
          "-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*-----|\\z)", Pattern.DOTALL);

  /** The secrets found so far. The longest comes first, because it may contain a shorter one. */
  private final Set<String> knownSecrets =
      new TreeSet<>(
          Comparator.comparing(String::length).reversed().thenComparing(Comparator.naturalOrder()));

  /**
   * Masks settings whose meaning Vantage does not know. All strings are removed. If a setting has a
   * name like "password", even a number is removed, and {@link #without} also removes its value
   * from all later texts.
   */
  JsonNode masked(String name, JsonNode value) {
    if (value instanceof ObjectNode object) {
      ObjectNode copy = object.objectNode();
      object.forEachEntry((key, each) -> copy.set(key, masked(name + "." + key, each)));
      return copy;
    } else if (value instanceof ArrayNode array) {
      return array.arrayNode().addAll(array.valueStream().map(each -> masked(name, each)).toList());
    }
    boolean isSecret = SECRET_NAME.matcher(name).find();
    if (isSecret && value.asText().length() >= MIN_LENGTH) {
      knownSecrets.add(value.asText());
      knownSecrets.add(value.toString().replaceAll("^\"|\"$", "")); // as JSON escapes it
    }
    return isSecret || value.isTextual() ? TextNode.valueOf(REMOVED) : value;
  }

  /** Returns a text without known secrets, private keys, logins in URLs and "password=...". */
  String without(String text) {
    String result = PRIVATE_KEY.matcher(text).replaceAll(REMOVED);
    for (String secret : knownSecrets) {
      result = result.replace(secret, REMOVED);
    }
    result = LOGIN_IN_URL.matcher(result).replaceAll(REMOVED);
    return ASSIGNMENT.matcher(result).replaceAll("$1$2" + REMOVED);
  }
}
