package io.vantage.server.local;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vantage.server.config.SettingsReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The replicas below one directory. Keeps no state in memory: every method checks the current files
 * and processes.
 */
public record LocalCluster(Path directory) {
  /** Maximum number of replicas; each takes an address and about 200 MB of memory. */
  public static final int MAX_REPLICAS = 16;

  /** The apps that replicas run unless told otherwise. */
  public static final List<String> DEFAULT_APPS = List.of("forwarding", "intents");

  private static final String CHANGED = "changed members";

  public LocalCluster {
    directory = directory.toAbsolutePath().normalize();
  }

  /** Returns the default directory of a cluster: {@code ~/.vantage/cluster}. */
  public static Path defaultDirectory() {
    return home().resolve("cluster");
  }

  /**
   * Prefers {@code HOME}, like shells; Java's {@code user.home} ignores it. But {@code sudo -E}
   * leaves root the {@code HOME} of a user, who could not write to root's files there.
   */
  private static Path home() {
    boolean root = System.getProperty("user.name").equals("root");
    return Optional.ofNullable(System.getenv("HOME"))
        .filter(home -> !home.isBlank())
        .filter(home -> !root || owner(Path.of(home)).orElse("root").equals("root"))
        .map(home -> Path.of(home, ".vantage"))
        .orElseGet(() -> Path.of(System.getProperty("user.home"), ".vantage"));
  }

  /** Returns who has become root with sudo, if anybody has. */
  public static Optional<String> sudoUser() {
    return Optional.ofNullable(System.getenv("SUDO_USER"))
        .filter(user -> System.getProperty("user.name").equals("root"));
  }

  /** Returns the name of a file's owner; empty if there is no such file. */
  public static Optional<String> owner(Path file) {
    try {
      return Optional.of(Files.getOwner(file).getName());
    } catch (AccessDeniedException e) {
      return Optional.of("another user");
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the log directory for all replicas that commands start on this machine. It is not part
   * of a cluster's directory, so that logs outlive the cluster. Empty if the user cannot write
   * there.
   */
  public static Optional<Path> logs() {
    return Optional.of(home().resolve("logs")).filter(LocalCluster::canWrite);
  }

  /**
   * Returns the directory for the certificates of a replica that runs on this machine alone: the
   * user's, or without a home directory that of its cluster.
   */
  public static Path credentials(Path data) {
    return Optional.of(home())
        .filter(LocalCluster::canWrite)
        .or(() -> containing(data).map(LocalCluster::directory))
        .orElse(data)
        .resolve("credentials");
  }

  /** Returns where commands find the authority and the token for a replica on another machine. */
  public static Path credentialsFor(String host) {
    return home().resolve("hosts").resolve(host);
  }

  /** Returns whether a directory exists, perhaps from now on, and takes files. */
  private static boolean canWrite(Path directory) {
    try {
      return Files.isWritable(Files.createDirectories(directory));
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the cluster that has this replica data directory, if {@link #setUp} created it. */
  public static Optional<LocalCluster> containing(Path data) {
    return Optional.ofNullable(data.getParent())
        .map(Path::getParent)
        .map(LocalCluster::new)
        .filter(cluster -> cluster.replicaWith(data).isPresent());
  }

  /** Returns the replica with this data directory, whether or not it has been set up. */
  public Optional<LocalReplica> replicaWith(Path data) {
    return places().filter(replica -> replica.data().equals(data)).findFirst();
  }

  /** Returns the replicas that have been set up, by number. */
  public List<LocalReplica> replicas() {
    return places().filter(replica -> Files.isRegularFile(replica.configFile())).toList();
  }

  private Stream<LocalReplica> places() {
    return IntStream.rangeClosed(1, MAX_REPLICAS).mapToObj(this::replica);
  }

  /** Returns the replica with this number, whether or not it has been set up. */
  public LocalReplica replica(int number) {
    return new LocalReplica(number, directory.resolve("r" + number));
  }

  public List<LocalReplica> running() {
    return replicas().stream().filter(replica -> replica.process().isPresent()).toList();
  }

  /** Returns the replicas that have been set up but are not running. */
  public List<LocalReplica> stopped() {
    return replicas().stream().filter(replica -> replica.process().isEmpty()).toList();
  }

  /** Returns whether the replicas are connected through {@link RelayAddresses}. */
  public boolean isOverWan() throws IOException {
    return Files.readString(replicas().get(0).configFile()).contains(RelayAddresses.CONTROL_URL);
  }

  /** Records the process that the replicas were started for, which stops them when it ends. */
  public void setOwner(ProcessHandle process) throws IOException {
    ownerFile().write(process);
  }

  /** Returns the process that the replicas were started for, if it still runs. */
  public Optional<ProcessHandle> owner() {
    return ownerFile().process();
  }

  private PidFile ownerFile() {
    return new PidFile(directory.resolve("user"));
  }

  /** Runs {@code work} under the cluster's lock; fails at once if another command holds it. */
  public <T> T exclusively(Callable<T> work) throws Exception {
    Files.createDirectories(directory);
    try (FileChannel channel =
            FileChannel.open(
                directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock()) {
      if (lock == null) {
        throw new IOException("another command is changing the cluster in " + directory);
      }
      return work.call();
    }
  }

  /** Writes the configuration files of a new cluster, or rewrites those of an existing one. */
  public List<LocalReplica> setUp(LocalClusterPlan plan) throws IOException {
    List<LocalReplica> replicas = places().limit(plan.replicas()).toList();
    for (LocalReplica replica : replicas) {
      Files.createDirectories(replica.directory());
      Files.writeString(replica.configFile(), plan.configuration(replica));
    }
    Files.writeString(planFile(), plan.shape());
    return replicas;
  }

  /** Sets up a replica like the others, which waits until the cluster adds it. */
  public LocalReplica setUpJoining(int number) throws IOException {
    LocalReplica added = replica(number);
    Map<String, Object> values = SettingsReader.values(replicas().get(0).configFile());
    values.putAll(
        Map.of(
            "replica",
            added.id(),
            "join",
            true,
            "openflow.bind",
            added.host(),
            "http.bind",
            added.host()));
    Files.createDirectories(added.directory());
    Files.writeString(added.configFile(), SettingsReader.text(values));
    listMembers();
    return added;
  }

  /** Stops a replica that is no member, and deletes its files. */
  public void discard(LocalReplica replica) throws IOException {
    replica.stop(Duration.ofSeconds(10));
    delete(replica);
    listMembers();
  }

  /** Makes every configuration file list the replicas that are set up. */
  private void listMembers() throws IOException {
    Files.writeString(planFile(), CHANGED);
    List<?> members =
        replicas().stream()
            .map(
                each ->
                    Map.of("id", each.id(), "host", each.host(), "port", LocalReplica.RAFT_PORT))
            .toList();
    for (LocalReplica replica : replicas()) {
      Map<String, Object> values = SettingsReader.values(replica.configFile());
      values.put("members", members);
      Files.writeString(replica.configFile(), SettingsReader.text(values));
    }
  }

  /** Returns whether no plan describes this cluster any more: it starts as it is configured. */
  public boolean hasChanged() throws IOException {
    return shape().equals(Optional.of(CHANGED));
  }

  /** Returns the {@link LocalClusterPlan#shape} of the existing data; empty if there is none. */
  public Optional<String> shape() throws IOException {
    return Files.isRegularFile(planFile())
        ? Optional.of(Files.readString(planFile()))
        : Optional.empty();
  }

  private Path planFile() {
    return directory.resolve("cluster");
  }

  /** Deletes everything that the replicas have written below the directory, and nothing else. */
  public void clean() throws IOException {
    for (LocalReplica replica : replicas()) {
      delete(replica);
    }
    Files.deleteIfExists(planFile());
    ownerFile().delete();
  }

  private static void delete(LocalReplica replica) throws IOException {
    if (Files.exists(replica.data())) { // first: without its configuration, it would be forgotten
      MoreFiles.deleteRecursively(replica.data(), RecursiveDeleteOption.ALLOW_INSECURE);
    }
    MoreFiles.deleteRecursively(replica.directory(), RecursiveDeleteOption.ALLOW_INSECURE);
  }

  /**
   * Makes this the cluster that commands use by default.
   *
   * @return false if this cannot be recorded, for example because the user has no home directory;
   *     commands then need {@code --dir}
   */
  public boolean makeCurrent() {
    try {
      Files.createDirectories(home());
      Files.writeString(currentFile(), directory + "\n");
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the cluster that this user last started, if it has not been stopped or deleted. */
  public static Optional<LocalCluster> current() {
    try {
      return Optional.of(new LocalCluster(Path.of(Files.readString(currentFile()).strip())))
          .filter(cluster -> !cluster.replicas().isEmpty());
    } catch (IOException | InvalidPathException e) {
      return Optional.empty();
    }
  }

  public boolean isCurrent() {
    return current().equals(Optional.of(this));
  }

  /** Undoes {@link #makeCurrent}, unless another cluster has been started since. */
  public void clearCurrent() throws IOException {
    if (isCurrent()) {
      Files.deleteIfExists(currentFile());
    }
  }

  private static Path currentFile() {
    return home().resolve("current");
  }
}
