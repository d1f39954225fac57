package io.vantage.testbed.experiment.run;

import com.google.common.base.Suppliers;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.reflect.ClassPath;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.experiment.plan.StrategyFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Keeps each finished run in a file, so that it never has to be repeated. The file's name is a hash
 * of everything that affects the run, including the build, so a run with other settings is never
 * found by mistake. Thread-safe.
 */
public final class RunStore {
  private static final String FOLDER = "runs";
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
  private static final Supplier<HashCode> BUILD = Suppliers.memoize(RunStore::hashOfBuild);

  private final Path directory;
  private final boolean isLive;

  /** Opens the runs in a folder of results. */
  public RunStore(Path results, boolean isLive) {
    this.directory = results.resolve(FOLDER);
    this.isLive = isLive;
  }

  /**
   * Returns a run, unless it is missing or its file is damaged. The arguments are those of {@link
   * Runner#run}.
   */
  public Optional<Run> find(Schedule schedule, List<Integer> leaders, String strategy) {
    try (InputStream file = Files.newInputStream(file(schedule, leaders, strategy));
        InputStream in = new GZIPInputStream(file)) {
      return Optional.of(JSON.readValue(in.readAllBytes(), Run.class));
    } catch (IOException | JacksonException missingOrDamaged) {
      return Optional.empty();
    }
  }

  /** Saves a run. If that is interrupted, the checksum of gzip makes the file count as missing. */
  void save(Schedule schedule, List<Integer> leaders, String strategy, Run run) throws IOException {
    Files.createDirectories(directory);
    try (OutputStream out =
        new GZIPOutputStream(Files.newOutputStream(file(schedule, leaders, strategy)))) {
      out.write(JSON.writeValueAsBytes(run));
    }
  }

  private Path file(Schedule schedule, List<Integer> leaders, String strategy) {
    Experiment experiment = schedule.experiment();
    String code =
        Optional.ofNullable(experiment.strategyFiles().get(strategy))
            .map(StrategyFile::fingerprint)
            .orElse("");
    List<?> key =
        List.of(
            BUILD.get(), isLive, experiment.conditions(), schedule.seed(), leaders, strategy, code);
    return directory.resolve(Hashing.sha256().hashUnencodedChars(key.toString()) + ".json.gz");
  }

  /**
   * Hashes the contents of our jars and not the jars themselves, so that a rebuild of the same
   * sources has the same hash.
   */
  private static HashCode hashOfBuild() {
    try {
      List<HashCode> hashes = new ArrayList<>();
      for (ClassPath.ResourceInfo each :
          ClassPath.from(RunStore.class.getClassLoader()).getResources()) {
        if (each.getResourceName().startsWith("io/vantage/")
            || each.getResourceName().equals("reference.conf")) {
          hashes.add(each.asByteSource().hash(Hashing.sha256()));
        }
      }
      return Hashing.combineUnordered(hashes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
