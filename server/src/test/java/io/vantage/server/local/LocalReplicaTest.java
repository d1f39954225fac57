package io.vantage.server.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.network.Assignment;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.SettingsReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalReplicaTest {
  private static final List<String> SLEEPER = List.of("sleep", "600");
  private static final List<String> STUBBORN =
      List.of("sh", "-c", "trap '' TERM; sleep 600 & wait");

  @TempDir Path directory;

  private LocalCluster cluster() {
    return new LocalCluster(directory);
  }

  @AfterEach
  void killWhatIsLeft() {
    cluster().replicas().forEach(LocalReplica::kill);
  }

  private LocalReplica setUp() throws IOException {
    return cluster().setUp(new LocalClusterPlan(1, 1, List.of("forwarding"), "text")).get(0);
  }

  @Test
  void shouldFindItsProcessAgainUntilItEnds() throws IOException {
    LocalReplica replica = setUp();
    ProcessHandle process = replica.start(SLEEPER);

    assertThat(cluster().running()).containsExactly(replica);
    assertThat(replica.process()).contains(process);

    assertThat(replica.stop(Duration.ofSeconds(10))).isTrue();
    assertThat(replica.process()).isEmpty();
    assertThat(PidFile.hasEnded(process)).isTrue();
  }

  @Test
  void shouldTakeAStalePidFileForNoProcess() throws IOException {
    LocalReplica replica = setUp();
    Path pidFile = replica.directory().resolve("pid");

    for (String stale :
        List.of("", "nonsense", "1", "999999999 0", ProcessHandle.current().pid() + " 12345")) {
      Files.writeString(pidFile, stale);
      assertThat(replica.process()).as(stale).isEmpty();
    }
    assertThat(replica.kill()).isFalse();
    assertThat(ProcessHandle.current().isAlive()).isTrue();
  }

  /** As in a container whose first process collects no others. */
  @Test
  void shouldNotTakeAProcessForRunningThatNobodyHasCollected() throws IOException {
    Process parent = new ProcessBuilder("sh", "-c", "sleep 600 & echo $!; exec sleep 600").start();
    try {
      ProcessHandle child =
          ProcessHandle.of(
                  parent.inputReader().lines().findFirst().map(Long::parseLong).orElseThrow())
              .orElseThrow();
      // A shell collects its children; the sleep that takes its place does not.
      Awaitility.await()
          .until(() -> parent.info().command().filter(path -> path.endsWith("sleep")).isPresent());
      LocalReplica replica = setUp();
      new PidFile(replica.directory().resolve("pid")).write(child);
      assertThat(replica.process()).isPresent();

      assertThat(replica.stop(Duration.ofSeconds(10))).isTrue();

      assertThat(child.isAlive()).as("it is still listed").isTrue();
      assertThat(PidFile.hasEnded(child)).isTrue();
    } finally {
      parent.destroyForcibly();
    }
  }

  @Test
  void shouldKillAProcessThatDoesNotStop() throws IOException {
    LocalReplica replica = setUp();
    ProcessHandle process = replica.start(STUBBORN);
    // The child exists once the trap is set; before that the process would stop.
    List<ProcessHandle> children =
        Awaitility.await().until(() -> process.children().toList(), found -> !found.isEmpty());

    assertThat(replica.stop(Duration.ofMillis(300))).isFalse();

    assertThat(PidFile.hasEnded(process)).isTrue();
    children.forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void shouldWriteConfigurationsThatANodeAccepts() throws IOException {
    LocalClusterPlan plan =
        new LocalClusterPlan(3, 8, List.of("forwarding", "dhcp"), "json").withTimers(300, 50);

    List<LocalReplica> replicas = cluster().setUp(plan);

    ReplicaSettings second = SettingsReader.read(replicas.get(1).configFile());
    assertThat(second.replica().name()).isEqualTo("r2");
    assertThat(second.partitions()).isEqualTo(8);
    assertThat(second.timing().election()).isEqualTo(Duration.ofMillis(300));
    assertThat(second.timing().heartbeat()).isEqualTo(Duration.ofMillis(50));
    assertThat(second.openflow().bind()).isEqualTo("127.0.0.2");
    assertThat(second.http().bind()).isEqualTo("127.0.0.2");
    assertThat(second.assignment()).isEqualTo(Assignment.HASH);
    assertThat(second.apps()).containsExactly("forwarding", "dhcp");
    assertThat(cluster().sizeText()).contains(plan.sizeText());
    assertThat(plan.sizeText()).isNotEqualTo("3 replicas, 3 partitions");
  }

  @Test
  void shouldDeleteOnlyWhatReplicasWrote() throws IOException {
    setUp();
    Path foreign = Files.writeString(directory.resolve("mine.txt"), "");

    cluster().clean();

    assertThat(cluster().replicas()).isEmpty();
    assertThat(foreign).exists();
  }

  @Test
  void shouldNotChangeAClusterThatAnotherCommandChanges() throws Exception {
    String outcome =
        cluster()
            .exclusively(() -> {
              try {
                return cluster().exclusively(() -> "both");
              } catch (IOException | java.nio.channels.OverlappingFileLockException e) {
                return "refused";
              }
            });

    assertThat(outcome).isEqualTo("refused");
  }
}
