package io.vantage.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that the client can read every match and action that the server can write. Otherwise one
 * unusual rule, for example of another controller, would make the whole list of rules unreadable.
 */
class JsonTest {
  private static final long IPV4_MAPPED = 0xffff_0a00_0001L;
  private static final long[] VALUES = {
    0,
    1,
    7,
    0xff,
    0xfff,
    0x1000,
    0x1001,
    0x1fff,
    0xffff,
    0xffff_fff0L,
    0xffff_ffffL,
    IPV4_MAPPED,
    -1
  };
  private static final long[] MASKS = {-1, -0x100, -0x1000, 0xf0f, 0};

  @ParameterizedTest
  @EnumSource
  void shouldReadEveryConditionThatItWrites(Field field) {
    List<MatchField> conditions = extremeConditionsOn(field);
    conditions.removeIf(
        Field.IN_PORT.is(0xffff)::equals); // As for ovs-ofctl, this is a reserved port.

    assertThat(conditions).isNotEmpty();
    for (MatchField condition : conditions) {
      assertRoundTrip(withPrerequisites(condition), Match.class);
      if (condition.isExact() && field != Field.IN_PORT && !condition.equals(MatchField.UNTAGGED)) {
        assertRoundTrip(new Action.SetField(condition), Action.class);
      }
    }
  }

  @Test
  void shouldReadEveryOutputThatItWrites() {
    for (int port : new int[] {1, -16, PortNumbers.TABLE, PortNumbers.CONTROLLER}) {
      assertRoundTrip(new Action.Output(port), Action.class);
      assertRoundTrip(new Action.Output(port, 0), Action.class);
    }
  }

  private static <T> void assertRoundTrip(T value, Class<T> type) {
    assertThat(Json.read(Json.write(value), type)).isEqualTo(value);
  }

  private static List<MatchField> extremeConditionsOn(Field field) {
    List<MatchField> conditions = new ArrayList<>();
    for (long value : VALUES) {
      for (long mask : MASKS) {
        ifValid(field, value, 0, mask).ifPresent(conditions::add);
        ifValid(field, value, -1, mask).ifPresent(conditions::add); // an IPv6 address
      }
    }
    return conditions;
  }

  private static Optional<MatchField> ifValid(Field field, long value, long highMask, long mask) {
    try {
      return Optional.of(new MatchField(field, 0, value, highMask, mask));
    } catch (IllegalArgumentException doesNotFitTheField) {
      return Optional.empty();
    }
  }

  private static Match withPrerequisites(MatchField condition) {
    List<MatchField> fields = new ArrayList<>(List.of(condition));
    for (int i = 0; i < fields.size(); i++) {
      while (fields.get(i).missingPrerequisite(fields).isPresent()) {
        fields.add(fields.get(i).missingPrerequisite(fields).get());
      }
    }
    return new Match(fields);
  }
}
