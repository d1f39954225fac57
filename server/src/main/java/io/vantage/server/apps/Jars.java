package io.vantage.server.apps;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.Sets;
import com.google.common.io.MoreFiles;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.apps.supervisor.Release;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/**
 * Stores the jars of apps in a directory of this replica, named by their SHA-256, and copies them
 * between replicas in chunks. Disk failures are thrown as {@link UncheckedIOException}.
 * Thread-safe.
 */
public final class Jars implements AutoCloseable {
  private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

  /**
   * The minimum age at which an unused jar is deleted. A jar is copied to the replicas before its
   * installation is committed, so a new jar looks unused for a moment.
   */
  private static final Duration MIN_AGE = Duration.ofMinutes(10);

  private static final Rpc<Position, Rpc.Empty> STORE = Rpc.of("apps.keep", Position.class);
  private static final Rpc<Position, byte[]> READ_CHUNK =
      Rpc.of("apps.chunk", Position.class, byte[].class);
  private static final int CHUNK_BYTES = 256 << 10;
  private static final Duration CHUNK_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration REPLICATE_TIMEOUT = Duration.ofSeconds(20);

  /** A position in a jar: where a chunk begins, or where the jar ends. */
  private record Position(String sha256, int offset) {}

  private final Cluster cluster;
  private final Path directory;

  private final Set<String> wereNeeded = new HashSet<>();

  /** Runs the downloads, which block. */
  private final ExecutorService downloads =
      Executors.newFixedThreadPool(4, task -> Async.daemon("jars", task));

  /**
   * Creates the store.
   *
   * @param directory is created when needed
   */
  Jars(Cluster cluster, Path directory) {
    this.cluster = cluster;
    this.directory = directory;
  }

  /** Starts to serve requests of other replicas. */
  void start() {
    READ_CHUNK.serve(cluster.messaging(), (from, position) -> chunk(position));
    STORE.serve(cluster.messaging(), this::storeFrom);
  }

  /** Returns the file of a jar, whether or not it exists. */
  Path file(String sha256) {
    checkArgument(SHA256.matcher(sha256).matches(), "not a SHA-256: %s", sha256);
    return directory.resolve(sha256 + ".jar");
  }

  boolean has(String sha256) {
    return Files.exists(directory.resolve(sha256 + ".jar"));
  }

  void put(byte[] jar) {
    try {
      Files.createDirectories(directory);
      Path part = Files.createTempFile(directory, "part", ".tmp");
      try (FileOutputStream out = new FileOutputStream(part.toFile())) {
        out.write(jar);
        out.getFD().sync();
        Files.move(part, file(AppJar.sha256(jar)), StandardCopyOption.ATOMIC_MOVE);
        flushNames(directory);
        flushNames(directory.getParent());
      } finally {
        Files.deleteIfExists(part); // frees the space if the disk is full
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void flushNames(Path folder) throws IOException {
    try (FileChannel channel = FileChannel.open(folder)) {
      channel.force(true);
    }
  }

  /**
   * Returns a jar, or empty if it does not exist. A damaged jar is deleted and treated as missing.
   */
  Optional<byte[]> read(String sha256) {
    try {
      byte[] jar = Files.readAllBytes(file(sha256));
      if (AppJar.sha256(jar).equals(sha256)) {
        return Optional.of(jar);
      }
      Files.delete(file(sha256));
      return Optional.empty();
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Deletes the jars that are not needed, except recent ones that have not been needed yet. One
   * thread at a time may call this.
   */
  void retain(Set<String> needed) {
    Sets.difference(wereNeeded, needed).forEach(sha256 -> file(sha256).toFile().delete());
    wereNeeded.retainAll(needed);
    wereNeeded.addAll(needed);
    long limit = System.currentTimeMillis() - MIN_AGE.toMillis();
    File[] old = directory.toFile().listFiles(file -> file.isFile() && file.lastModified() < limit);
    for (File file : old == null ? new File[0] : old) { // there may be no directory
      if (!needed.contains(file.getName().replace(".jar", ""))) {
        var _ = file.delete(); // if this fails, the next call tries again
      }
    }
  }

  /** Returns a chunk of a jar. It is empty if the jar is shorter or cannot be read. */
  private CompletableFuture<byte[]> chunk(Position position) {
    // This must not use the download threads, or two replicas that download from each other could
    // deadlock.
    return CompletableFuture.supplyAsync(() -> {
      try {
        return MoreFiles.asByteSource(file(position.sha256))
            .slice(position.offset, CHUNK_BYTES)
            .read();
      } catch (IOException e) {
        return new byte[0];
      }
    });
  }

  private CompletableFuture<Rpc.Empty> storeFrom(ReplicaId from, Position end) {
    return fetch(end.sha256, end.offset, List.of(from)).thenApply(done -> Rpc.EMPTY);
  }

  /**
   * Copies a jar to a majority of the replicas, including this one. Fails if no majority has it by
   * the deadline.
   */
  CompletableFuture<Void> replicate(String sha256, int size) {
    Position request = new Position(sha256, size);
    int members = cluster.members().size();
    int needed = members / 2 + 1;
    return STORE
        .callMajority(cluster, request, REPLICATE_TIMEOUT)
        .thenAccept(answers -> {
          int copies = 1 + Collections.frequency(answers.values(), true); // including this replica
          if (copies < needed) {
            throw new TooFewReplicasException(
                "%d of %d replicas have the jar, %d are needed".formatted(copies, members, needed));
          }
        });
  }

  /** Stores a jar on this replica and on a majority. Fails like {@link #replicate}. */
  public CompletableFuture<Void> share(byte[] jar) {
    put(jar);
    return replicate(AppJar.sha256(jar), jar.length);
  }

  /** Returns the jar of an installed app, from another replica if it is missing or damaged here. */
  public CompletableFuture<byte[]> of(Release app) {
    return read(app.sha256())
        .map(CompletableFuture::completedFuture)
        .orElseGet(() ->
            fetch(app.sha256(), app.size()).thenApply(done -> read(app.sha256()).orElseThrow()));
  }

  /** Fetches a jar from any replica that has it, unless it is already here. */
  CompletableFuture<Void> fetch(String sha256, int size) {
    return fetch(sha256, size, cluster.others());
  }

  private CompletableFuture<Void> fetch(String sha256, int size, List<ReplicaId> from) {
    return CompletableFuture.runAsync(
        () -> {
          checkArgument(size >= 1 && size <= AppApi.MAX_JAR_BYTES, "a jar of %s bytes", size);
          if (!has(sha256)) {
            put(download(sha256, size, from));
          }
        },
        downloads);
  }

  /** Downloads a jar from the first of the given replicas that can provide it. */
  private byte[] download(String sha256, int size, List<ReplicaId> from) {
    Throwable last = new IllegalStateException("there are no other replicas");
    for (ReplicaId replica : from) {
      try {
        return download(sha256, size, replica);
      } catch (RuntimeException e) {
        last = e;
      }
    }
    throw new IllegalStateException("no replica could provide the jar. Last error: " + last, last);
  }

  private byte[] download(String sha256, int size, ReplicaId from) {
    ByteArrayOutputStream jar = new ByteArrayOutputStream(size);
    while (jar.size() < size) {
      Position request = new Position(sha256, jar.size());
      byte[] part = READ_CHUNK.call(cluster.messaging(), from, request, CHUNK_TIMEOUT).join();
      checkState(
          part.length > 0 && jar.size() + part.length <= size, "%s does not have the jar", from);
      jar.writeBytes(part);
    }
    checkState(AppJar.sha256(jar.toByteArray()).equals(sha256), "the jar was damaged in transit");
    return jar.toByteArray();
  }

  /** Ends the downloads. */
  @Override
  public void close() {
    downloads.shutdownNow();
  }
}
