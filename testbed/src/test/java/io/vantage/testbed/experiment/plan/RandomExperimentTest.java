package io.vantage.testbed.experiment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RandomExperimentTest {
  @Tag("slow")
  @Test
  void shouldWriteValidFilesWithEveryKindOfDisturbance(@TempDir Path directory) throws IOException {
    Set<Injection.Kind> kinds = EnumSet.noneOf(Injection.Kind.class);
    for (int seed = 0; seed < 200; seed++) {
      Path file =
          Files.writeString(directory.resolve("my.conf"), RandomExperiment.text(seed, "vantage"));
      ExperimentFile.read(Optional.of(file), Map.of(), warning -> {})
          .get(0)
          .events()
          .forEach(event -> kinds.add(event.kind()));
    }

    assertThat(kinds).containsExactly(Injection.Kind.values());
  }
}
