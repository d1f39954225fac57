package io.vantage.devtools.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The versions of one setting. Each may apply from its request until a later one has settled. */
final class History<T> {
  private final List<T> versions = new ArrayList<>();
  private final List<Long> requested = new ArrayList<>();
  private final List<Long> retired = new ArrayList<>();

  History(T first) {
    request(first, 0);
  }

  T latest() {
    return versions.get(versions.size() - 1);
  }

  void request(T version, long nanos) {
    versions.add(version);
    requested.add(nanos);
  }

  /** From now on, only the latest version may apply. */
  void settle(long nanos) {
    while (retired.size() < versions.size() - 1) {
      retired.add(nanos);
    }
  }

  /** Returns the versions that may apply at some moment between two times. */
  List<T> between(long from, long until) {
    return IntStream.range(0, versions.size())
        .filter(
            at -> requested.get(at) <= until && (at >= retired.size() || retired.get(at) >= from))
        .mapToObj(versions::get)
        .toList();
  }
}
