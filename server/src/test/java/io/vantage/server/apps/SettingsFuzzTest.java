package io.vantage.server.apps;

import static com.google.common.base.Verify.verify;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.vantage.fuzz.FuzzTarget;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.exc.ValueInstantiationException;

/**
 * The settings of built-in apps, such as lines of policies. An input begins with the app's name.
 */
class SettingsFuzzTest extends FuzzTarget {
  private final Map<String, Optional<Record>> defaults =
      Maps.toMap(BuiltInApps.names(), name -> BuiltInApps.create(name).defaultSettings());

  @Override
  protected boolean accepts(byte[] input) {
    Addressed settings = Addressed.of(input);
    Optional<Record> known = defaults.getOrDefault(settings.name(), Optional.empty());
    try {
      return known
          .map(it -> new JsonSettings().read(new String(settings.body(), UTF_8), it))
          .isPresent();
    } catch (IllegalArgumentException e) {
      // Jackson wraps whatever a constructor throws.
      if (e.getCause() instanceof ValueInstantiationException refusal) {
        verify(refusal.getCause() instanceof IllegalArgumentException, "%s", refusal);
      }
      return false;
    }
  }

  @Test
  void shouldNotBuildALongPathForEachItemUnderIt() throws Exception {
    String text = "acl\n{\"%s\":[%s1]}".formatted("x".repeat(20_000), "1,".repeat(12_000));

    assertThat(check(text.getBytes(UTF_8))).isFalse();
  }
}
