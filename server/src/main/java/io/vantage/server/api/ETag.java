package io.vantage.server.api;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import java.util.regex.Pattern;

/**
 * An entity tag, as in the headers ETag and If-Match. The tag of a group or meter is its revision.
 * The tag of a configuration value is a hash of the value.
 */
public record ETag(String text) {
  public static final ETag ANY = new ETag("*");

  private static final Pattern VALID = Pattern.compile("\\*|\"[\\x21\\x23-\\x7e]*\"");
  private static final int HASH_DIGITS = 24;

  static ETag parse(String text) {
    checkArgument(
        VALID.matcher(text.strip()).matches(),
        "must be one quoted entity tag from an ETag header, or *, got %s",
        text);
    return new ETag(text.strip());
  }

  public static ETag of(long revision) {
    return new ETag("\"" + revision + "\"");
  }

  public static ETag of(String value) {
    String hash = Hashing.sha256().hashString(value, UTF_8).toString();
    return new ETag("\"" + hash.substring(0, HASH_DIGITS) + "\"");
  }

  /** Returns the revision in this tag, or 0 for {@link #ANY}. Fails with 412 if it has none. */
  public long revision() {
    if (equals(ANY)) {
      return 0;
    }
    Long revision = Longs.tryParse(text.substring(1, text.length() - 1));
    if (revision == null || revision <= 0 || !of(revision).equals(this)) {
      throw ApiException.preconditionFailed("no object has ever had the ETag " + text);
    }
    return revision;
  }

  @Override
  public String toString() {
    return text;
  }
}
