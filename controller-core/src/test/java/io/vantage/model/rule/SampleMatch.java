package io.vantage.model.rule;

import java.util.ArrayList;
import java.util.List;

/** A match on each field, for tests of what is made from the rows of {@link Field}. */
public final class SampleMatch {
  private SampleMatch() {}

  /** Returns a match on the value 1 of a field, with the conditions that it needs. */
  public static Match on(Field field) {
    List<MatchField> conditions = new ArrayList<>(List.of(field.is(1)));
    for (int i = 0; i < conditions.size(); i++) {
      MatchField each = conditions.get(i);
      while (each.missingPrerequisite(conditions).isPresent()) {
        conditions.add(each.missingPrerequisite(conditions).get());
      }
    }
    return new Match(conditions);
  }
}
