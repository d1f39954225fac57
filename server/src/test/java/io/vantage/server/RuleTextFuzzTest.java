package io.vantage.server;

import static com.google.common.base.Verify.verify;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.verification.Expectation;
import io.vantage.fuzz.FuzzTarget;
import io.vantage.model.DatapathId;
import io.vantage.model.text.ActionText;
import io.vantage.model.text.MatchText;
import io.vantage.model.text.RuleText;
import io.vantage.model.text.TargetSwitch;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The text of a rule, a match, actions or a policy test. All but the last must survive a round
 * trip.
 */
class RuleTextFuzzTest extends FuzzTarget {
  @Override
  protected boolean accepts(byte[] input) {
    String text = new String(input, UTF_8);
    return accepts(text, MatchText::parse, MatchText::text)
        || accepts(text, ActionText::parseList, ActionText::text)
        || accepts(
            text,
            line -> RuleText.parse(new DatapathId(1), line, TargetSwitch.ANY).build(),
            RuleText::text)
        || isExpectation(text);
  }

  private static boolean isExpectation(String text) {
    try {
      Expectation.parse(text);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static <T> boolean accepts(
      String text, Function<String, T> reader, Function<T, String> writer) {
    T value;
    try {
      value = reader.apply(text);
    } catch (IllegalArgumentException e) {
      return false;
    }
    String written = writer.apply(value);
    verify(reader.apply(written).equals(value), "%s changes when it is read again", written);
    return true;
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "%s=1", "in_port=%s", "ip,ip_dst=%s", "output:%s"})
  @Tag("slow")
  void shouldRefuseAWordOfFourMegabytes(String form) throws Exception {
    assertThat(check(form.formatted("1".repeat(4_000_000)).getBytes(UTF_8))).isFalse();
  }
}
