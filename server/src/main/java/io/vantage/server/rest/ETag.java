package io.vantage.server.rest;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import io.vantage.network.NetworkCommand.ForSwitch;
import io.vantage.network.NetworkCommand.IfRevision;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An entity tag, as in the headers ETag and If-Match. That of a group or meter is its revision,
 * which does not change when the switch confirms it. That of a configuration value is a hash of the
 * value.
 */
record ETag(String text) {
  private static final ETag ANY = new ETag("*");
  private static final Pattern RULE = Pattern.compile("\\*|\"[\\x21\\x23-\\x7e]*\"");
  private static final int HASH_DIGITS = 24;

  static ETag parse(String text) {
    if (!RULE.matcher(text.strip()).matches()) {
      throw new IllegalArgumentException(
          "must be one quoted entity tag from an ETag header, or *, got " + text);
    }
    return new ETag(text.strip());
  }

  static ETag of(long revision) {
    return new ETag("\"" + revision + "\"");
  }

  static ETag of(String value) {
    String hash = Hashing.sha256().hashString(value, StandardCharsets.UTF_8).toString();
    return new ETag("\"" + hash.substring(0, HASH_DIGITS) + "\"");
  }

  /** Returns the command, made conditional on this revision. */
  ForSwitch conditional(ForSwitch command) {
    if (equals(ANY)) {
      return new IfRevision(0, command);
    }
    Long revision = Longs.tryParse(text.substring(1, text.length() - 1));
    if (revision == null || revision <= 0 || !of(revision).equals(this)) {
      throw Problem.preconditionFailed("no object has ever had the ETag " + text);
    }
    return new IfRevision(revision, command);
  }

  /**
   * Returns the configuration value that a change must replace; fails if this replica does not know
   * that value yet.
   *
   * @param now the value on this replica
   */
  String require(String key, Optional<String> now) {
    if (now.isEmpty()) {
      throw Problem.preconditionFailed(key + " has no value on this replica");
    } else if (!equals(ANY) && !equals(of(now.get()))) {
      throw Problem.preconditionFailed(key + " has another value on this replica");
    }
    return now.get();
  }
}
