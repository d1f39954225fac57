package io.vantage.server.security;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is loaded from files, and reloaded when they change. If the new files are invalid,
 * or only some of them have been replaced so far, the old value stays in use.
 *
 * <p>Only one thread may call {@link #refresh}. Any thread may read.
 */
public final class Reloading<T> implements Supplier<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Reloading.class);

  /** Loads the value from the files. The message of an exception must name the invalid file. */
  @FunctionalInterface
  public interface Loader<T> {
    T load() throws IOException;
  }

  private final List<Path> files;
  private final Loader<T> loader;
  private List<ByteBuffer> contents;
  private volatile String failure = "";
  private volatile T value;

  public Reloading(List<Path> files, Loader<T> loader) throws IOException {
    this.files = files;
    this.loader = loader;
    this.contents = contents();
    this.value = loader.load();
  }

  private List<ByteBuffer> contents() throws IOException {
    List<ByteBuffer> all = new ArrayList<>();
    for (Path file : files) {
      all.add(ByteBuffer.wrap(Pem.read(file)));
    }
    return all;
  }

  @Override
  public T get() {
    return value;
  }

  /** Returns the reason why the current files could not be loaded, if there is one. */
  public Optional<String> failure() {
    return Optional.of(failure).filter(reason -> !reason.isEmpty());
  }

  /** Reloads the value if the files have changed, and returns whether there is a new value. */
  public boolean refresh() {
    try {
      List<ByteBuffer> current = contents();
      if (current.equals(contents)) {
        failure = "";
        return false;
      }
      value = loader.load();
      contents = current;
      failure = "";
      LOG.info("now using the new {}", files);
      return true;
    } catch (IOException e) {
      if (!failure.equals(e.getMessage())) {
        failure = String.valueOf(e.getMessage());
        LOG.warn("{}. Continuing with what was read before", failure);
      }
      return false;
    }
  }
}
