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
 * What has been read from files, which may be replaced while a replica runs. If the new files are
 * faulty, or only some of them have arrived, the old value stays. One thread refreshes; any reads.
 */
public final class Reloading<T> implements Supplier<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Reloading.class);

  /** Reads the files; the message of a failure names the faulty one. */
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

  /** Returns why the files are not in use as they are now. */
  public Optional<String> failure() {
    return Optional.of(failure).filter(why -> !why.isEmpty());
  }

  /** Reads the files again if they have changed; returns whether there is a new value. */
  public boolean refresh() {
    try {
      List<ByteBuffer> now = contents();
      if (now.equals(contents)) {
        failure = "";
        return false;
      }
      value = loader.load();
      contents = now;
      failure = "";
      LOG.info("now using the new {}", files);
      return true;
    } catch (IOException e) {
      if (!failure.equals(e.getMessage())) {
        failure = String.valueOf(e.getMessage());
        LOG.warn("{}; continuing with what was read before", failure);
      }
      return false;
    }
  }
}
