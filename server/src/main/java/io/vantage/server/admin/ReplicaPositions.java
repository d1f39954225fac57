package io.vantage.server.admin;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.vantage.server.api.ApiException;
import java.util.Map;
import java.util.TreeMap;

/** How far a client has read at each replica. As text, that is for example {@code r1:17,r2:4}. */
final class ReplicaPositions {
  private ReplicaPositions() {}

  static String text(Map<String, Long> positions) {
    return Joiner.on(',').withKeyValueSeparator(':').join(positions);
  }

  /** Parses the parameter {@code after} into a mutable map, or fails with status 400. */
  static Map<String, Long> parse(String text) {
    try {
      return new TreeMap<>(
          Maps.transformValues(
              Splitter.on(',').omitEmptyStrings().withKeyValueSeparator(':').split(text),
              Long::valueOf));
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("after", "must be the value of next in a response, like r1:17");
    }
  }
}
