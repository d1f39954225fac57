package io.vantage.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the script for completion in bash. Only this module sees all commands. */
class CompletionTest {
  /** Prints the completions of its arguments. The cluster has one name of each kind. */
  private static final String COMPLETE =
      """
      vantage() { for kind in ${3//,/ }; do echo "some-$kind$4"; done; }
      complete_words() {
        COMP_WORDS=(vantage "$@") COMP_CWORD=$# COMP_LINE="vantage $*"
        _vantage; echo "${COMPREPLY[*]}"
      }
      source "$0"
      """;

  private static Path script;

  @BeforeAll
  static void writeScript(@TempDir Path directory) throws IOException {
    script = directory.resolve("completion.bash");
    try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(script))) {
      assertThat(Main.commandLine().setOut(out).execute("completion")).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ry                         | ryu
          loc                        | locations
          leader tr                  | transfer
          help leader tr             | transfer
          help capture ""            | ''
          device li                  | list
          switch list --min          | --min-index
          flow list ""               | some-switch
          flows ""                   | some-switch
          flow add --table ""        | some-table
          events --switch ""         | some-switch
          trace --json h1 ""         | some-host some-switch
          name set host ""           | some-host
          name remove port --json "" | some-port
          app stop --url r2 ""       | some-app--url=r2
          run --apps=acl,so          | --apps=acl,some-app
          """)
  void shouldCompleteCommandsOptionsAndNames(String words, String expected) throws IOException {
    Process bash =
        new ProcessBuilder("bash", "-c", COMPLETE + "complete_words " + words, script.toString())
            .redirectErrorStream(true)
            .start();

    assertThat(bash.inputReader().lines()).containsExactly(expected);
  }
}
