package io.vantage.server.apps;

import io.vantage.concurrent.Async;
import io.vantage.northbound.App;
import io.vantage.seer.elector.Strategies;
import io.vantage.seer.placement.StrategyApp;
import io.vantage.server.apps.supervisor.BadAppException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Loads the classes of one app. They see only Java, SLF4J and the modules that they were compiled
 * against, but not the libraries of Vantage, so that an app can bundle its own version of any
 * library.
 */
final class AppLoader extends URLClassLoader {

  /** All that the template of an app can compile against. */
  private static final Pattern VISIBLE =
      Pattern.compile("(org\\.slf4j|io\\.vantage(?!\\.(server|openflow)\\.))\\..*");

  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(10);
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,39}");

  private AppLoader(URL jar) {
    super(new URL[] {jar}, new ApiLoader());
  }

  /** An app and the loader of its classes, which must be closed when the app has stopped. */
  record Loaded(App app, String name, AppLoader loader) {}

  /**
   * Creates an instance of the app in a jar. Limits the time that the app's code may take.
   *
   * @throws BadAppException if the app cannot be loaded
   */
  static Loaded load(Path file, AppJar jar) throws BadAppException {
    FutureTask<Loaded> task = new FutureTask<>(() -> instantiate(file, jar));
    Thread thread = Async.daemon("load-app", task);
    thread.start();
    try {
      return task.get(LOAD_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      throw cause instanceof BadAppException known
          ? known
          : new BadAppException(
              "cannot load class %s: %s"
                  .formatted(jar.mainClass(), cause.getCause() == null ? cause : cause.getCause()));
    } catch (TimeoutException e) {
      thread.interrupt();
      throw new BadAppException(
          "class " + jar.mainClass() + " did not load within " + LOAD_TIMEOUT.toSeconds() + " s");
    } catch (InterruptedException e) {
      thread.interrupt();
      Thread.currentThread().interrupt();
      throw new BadAppException("the replica is stopping");
    }
  }

  private static Loaded instantiate(Path file, AppJar jar) throws Exception {
    AppLoader loader = new AppLoader(file.toUri().toURL());
    try {
      Object instance =
          Class.forName(jar.mainClass(), true, loader).getDeclaredConstructor().newInstance();
      if (!(instance instanceof App app)) {
        throw new BadAppException(
            "class " + jar.mainClass() + " does not implement " + App.class.getName());
      }
      String name = app.name();
      if (name == null || !NAME.matcher(name).matches()) {
        throw new BadAppException(
            "the name() of %s must be at most 40 lower-case letters, digits and dashes, got %s"
                .formatted(jar.mainClass(), name));
      }
      if (app instanceof StrategyApp && Strategies.isReserved(name)) {
        throw new BadAppException(
            name + " is the name of a built-in strategy. Return another one from name()");
      }
      return new Loaded(app, name, loader);
    } catch (Exception | Error e) {
      loader.close();
      throw e;
    }
  }

  /** Closes the jar. A failure is ignored, because the jar is no longer needed. */
  @Override
  public void close() {
    try {
      super.close();
    } catch (IOException e) {
      return;
    }
  }

  /** The parent loader, which exposes only the classes that apps may use. */
  private static final class ApiLoader extends ClassLoader {
    private static final ClassLoader JAVA = ClassLoader.getPlatformClassLoader();
    private static final ClassLoader VANTAGE = AppLoader.class.getClassLoader();

    ApiLoader() {
      super(JAVA);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {

      return (VISIBLE.matcher(name).matches() ? VANTAGE : JAVA).loadClass(name);
    }
  }
}
