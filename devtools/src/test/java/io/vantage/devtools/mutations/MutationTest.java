package io.vantage.devtools.mutations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** If this test fails after a refactoring, update the file in devtools/mutations that it names. */
@Tag("slow")
class MutationTest {
  private static final Path CHECKOUT = Path.of(System.getProperty("vantage.home"));

  static Stream<Named<Mutation>> mutations() throws IOException {
    return Mutation.readAll(CHECKOUT).stream().map(it -> Named.of(it.name(), it));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mutations")
  void shouldApplyAndCompile(Mutation mutation) throws IOException {
    assertThat(mutation.classFiles(CHECKOUT)).isNotEmpty();
  }

  @Test
  void shouldRefuseAnEditThatNoLongerMatches() {
    Mutation.Edit edit = new Mutation.Edit("Voters.java", "no such code", "");

    assertThatThrownBy(() -> new Mutation("outdated", "", List.of(edit)).apply(CHECKOUT))
        .hasMessageContaining("Voters.java has 0 matches");
  }
}
