package io.vantage.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.rest.TestApi;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a command returns only when the switches have caught up with its change. */
class WaitingCommandsTest {
  private final TestApi api = new TestApi();

  @AfterEach
  void close() {
    api.close();
  }

  private Run run(String words) {
    return Run.execute((words + " --url " + api.url()).split(" "));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "app start acl",
        "app settings acl switches=all",
        "app stop acl --clear",
        "route remove 10.8.0.0/16"
      })
  void shouldWaitUntilNoWorkIsPending(String command) {
    api.pendingWork.addAll(List.of("first", "second"));

    assertThat(run(command).err()).doesNotContain("may not be in force");
    assertThat(api.pendingWork).isEmpty();
  }

  @Test
  @Tag("slow")
  void shouldGiveALargeChangeMoreThanFiveSecondsAndThenWarn() {
    // The command asks at most ten times a second, so the first part lasts for over six seconds.
    api.pendingWork.addAll(Collections.nCopies(60, "r1: app acl is changing its rules"));
    api.pendingWork.addAll(Collections.nCopies(1_000, "r1: the spanning tree is changing"));

    Run started = run("app start acl");

    assertThat(started.out()).startsWith("acl running");
    assertThat(started.err())
        .contains(
            "warning: the change is stored, but may not be in force yet: r1: the spanning tree");
  }
}
