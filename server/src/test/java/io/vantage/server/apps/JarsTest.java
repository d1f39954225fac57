package io.vantage.server.apps;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.network.store.LocalView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JarsTest {
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final byte[] JAR = new byte[700_000]; // three chunks
  private static final String SHA256;

  static {
    new Random(1).nextBytes(JAR);
    SHA256 = AppJar.sha256(JAR);
  }

  @TempDir private Path directory;
  private Member r1;
  private Member r2;
  private Member r3;

  private record Member(FakeCluster cluster, Jars jars) {
    static Member in(Path directory, String name) {
      LocalView view = new LocalView(FakeCluster.partitionIds(1));
      FakeCluster cluster = new FakeCluster(new ReplicaId(name), 1, view::stateMachine);
      Jars jars = new Jars(cluster, directory.resolve(name));
      jars.start();
      return new Member(cluster, jars);
    }

    void reach(Member other) {
      ReplicaId id = other.cluster.local();
      cluster.addMember(id);
      cluster.answer(
          id,
          "apps.chunk",
          (from, message) ->
              other.cluster.messaging().request(id, "apps.chunk", message, DEADLINE));
    }
  }

  @BeforeEach
  void connect() {
    r1 = Member.in(directory, "r1");
    r2 = Member.in(directory, "r2");
    r3 = Member.in(directory, "r3");
    r1.reach(r2);
    r1.reach(r3);
  }

  @AfterEach
  void close() {
    for (Member each : List.of(r1, r2, r3)) {
      each.jars.close();
      each.cluster.close();
    }
  }

  @Test
  void shouldDownloadAJarFromTheReplicaThatHasIt() {
    r3.jars.put(JAR);

    assertThat(r1.jars.fetch(SHA256, JAR.length)).succeedsWithin(DEADLINE);

    assertThat(r1.jars.read(SHA256)).contains(JAR);
  }

  @Test
  void shouldNotKeepAJarThatNobodyHasWhole() {
    r2.jars.put(JAR);

    assertThatThrownBy(() -> r1.jars.fetch(SHA256, JAR.length - 1).join())
        .hasMessageContaining("no replica could provide the jar");

    assertThat(r1.jars.file(SHA256)).doesNotExist();
  }

  @Test
  void shouldLeaveNothingOnTheDiskIfAJarCannotBeStored() throws IOException {
    Path inTheWay = r1.jars.file(SHA256);
    Files.createDirectories(inTheWay.resolve("full"));

    assertThatThrownBy(() -> r1.jars.put(JAR)).isInstanceOf(UncheckedIOException.class);

    assertThat(inTheWay.getParent().toFile().list())
        .containsExactly(inTheWay.getFileName().toString());
  }
}
