package io.vantage.server.apps;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vantage.runtime.apps.Apps;
import io.vantage.server.apps.supervisor.AppProcess;
import io.vantage.server.apps.supervisor.BadAppException;
import io.vantage.server.apps.supervisor.Instance;
import io.vantage.server.apps.supervisor.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts built-in, Java and Python apps on this replica. Thread-safe. */
final class AppLauncher {
  private static final Logger LOG = LoggerFactory.getLogger(AppLauncher.class);
  private static final String STATE = "state";

  private final Apps apps;
  private final Jars jars;
  private final OldRules oldRules;

  /** Has a folder for each Python app, with its unpacked releases and its {@link #STATE}. */
  private final Path directory;

  /** The apps that were started from the configuration file, and have no instance yet. */
  final Set<String> alreadyRunning = ConcurrentHashMap.newKeySet();

  /** Tells a Python app how to reach this replica. Such apps wait until the API is there. */
  volatile Optional<Function<String, Map<String, String>>> pythonEnvironment = Optional.empty();

  AppLauncher(Apps apps, Jars jars, Path directory, OldRules oldRules) {
    this.apps = apps;
    this.oldRules = oldRules;
    this.jars = jars;
    this.directory = directory;
  }

  /** Implements {@link Instance.Launcher} for one app. */
  Optional<Instance> launch(String name, Release release, Runnable onChange)
      throws BadAppException {
    if (release.equals(Release.BUILT_IN)) {
      return Optional.of(startBuiltIn(name));
    }
    Optional<byte[]> bytes = jars.read(release.sha256());
    if (bytes.isEmpty() || (release.isPython() && pythonEnvironment.isEmpty())) {
      return Optional.empty();
    }
    AppJar jar = AppJar.read(bytes.get());
    return Optional.of(
        jar.python().isPresent() ? startPython(name, jar, onChange) : startJava(name, jar));
  }

  private Instance startBuiltIn(String name) {
    if (!alreadyRunning.remove(name)) {
      apps.startBuiltIn(BuiltInApps.create(name));
    }
    return apps.stopperOf(name)::run;
  }

  private Instance startJava(String name, AppJar jar) throws BadAppException {
    AppLoader.Loaded loaded = AppLoader.load(jars.file(jar.release().sha256()), jar);
    try {
      if (!loaded.name().equals(name)) {
        throw new BadAppException("the app's name is " + loaded.name());
      }
      apps.composer.conflicts.forget(name);
      apps.start(loaded.app(), Apps.Isolation.OWN_THREAD);
    } catch (BadAppException | RuntimeException | Error e) {
      loaded.loader().close();
      throw e;
    }
    oldRules.started(name, jar.release().sha256());
    Runnable stopper = apps.stopperOf(name);
    return () -> {
      stopper.run();
      loaded.loader().close();
    };
  }

  private Instance startPython(String name, AppJar jar, Runnable onChange) throws BadAppException {
    Path own = directory.resolve(name).toAbsolutePath();
    ProcessBuilder builder =
        Python.module(
            "vantage_sdn.installed",
            name,
            jars.file(jar.release().sha256()).toAbsolutePath().toString(),
            own.resolve(jar.release().sha256()).toString(),
            jar.mainClass());
    builder.environment().putAll(pythonEnvironment.orElseThrow().apply(name));
    builder.environment().put("STATE_DIRECTORY", own.resolve(STATE).toString());
    builder.environment().put("PYTHONUNBUFFERED", "1");
    return new AppProcess(name, builder, jar.python().orElseThrow().memoryMib(), onChange);
  }

  /** Returns the names of the apps that have a folder. */
  List<String> appsWithFiles() {
    return namesIn(directory);
  }

  private static List<String> namesIn(Path folder) {
    return Optional.ofNullable(folder.toFile().list()).map(List::of).orElse(List.of());
  }

  /**
   * Deletes the unpacked releases of an app, except some. Without any, it deletes all its files.
   */
  void retainFiles(String name, Set<String> sha256s) {
    Path own = directory.resolve(name);
    for (String folder : namesIn(own)) {
      if (!folder.equals(STATE) && sha256s.stream().noneMatch(folder::startsWith)) {
        delete(own.resolve(folder));
      }
    }
    if (sha256s.isEmpty() && Files.exists(own)) {
      delete(own);
    }
  }

  private static void delete(Path folder) {
    try {
      MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    } catch (IOException e) {
      LOG.debug("could not delete {}, which the next check tries again", folder, e);
    }
  }
}
