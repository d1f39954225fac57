package io.vantage.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A match on each field, for tests of what is made from the rows of {@link Field}. */
public final class SampleMatch {
  private SampleMatch() {}

  /** Returns a match on the value 1 of a field, with the conditions that it needs. */
  public static Match on(Field field) {
    List<MatchField> conditions = new ArrayList<>();
    Optional<MatchField> next = Optional.of(field.is(1));
    while (next.isPresent()) {
      conditions.add(next.get());
      next = next.get().missingPrerequisite(conditions);
    }
    return new Match(conditions);
  }
}
