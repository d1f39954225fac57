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
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster on this machine whose replicas are stored below one directory. It keeps no state in
 * memory, so every method checks the current files and processes.
 */
public record LocalCluster(Path directory) {
  /**
   * The maximum number of replicas. Each one needs a loopback address and about 200 MB of memory.
   */
  public static final int MAX_REPLICAS = 16;

  /** The apps that replicas run by default. */
  public static final List<String> DEFAULT_APPS = List.of("forwarding", "intents");

  private static final String CHANGED = "changed membership";

  public LocalCluster {
    directory = directory.toAbsolutePath().normalize();
  }

  /** Returns the default directory of a cluster: {@code ~/.vantage/cluster}. */
  public static Path defaultDirectory() {
    return home().resolve("cluster");
  }

  /**
   * Returns {@code ~/.vantage}. Like a shell, it prefers the variable {@code HOME}, which Java's
   * {@code user.home} ignores. The exception is root with another user's {@code HOME}, as after
   * {@code sudo -E}. That user could not modify the files that root would create there.
   */
  private static Path home() {
    boolean root = System.getProperty("user.name").equals("root");
    return Optional.ofNullable(System.getenv("HOME"))
        .filter(home -> !home.isBlank())
        .filter(home -> !root || owner(Path.of(home)).orElse("root").equals("root"))
        .map(home -> Path.of(home, ".vantage"))
        .orElseGet(() -> Path.of(System.getProperty("user.home"), ".vantage"));
  }

  /** Returns the name of the user who started this process with sudo, if any. */
  public static Optional<String> sudoUser() {
    return Optional.ofNullable(System.getenv("SUDO_USER"))
        .filter(user -> System.getProperty("user.name").equals("root"));
  }

  /** Returns the name of a file's owner, or empty if the file does not exist. */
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
   * Returns the log directory for all replicas that commands start on this machine, or empty if the
   * user cannot write there. It is outside the cluster's directory, so that the logs remain after
   * the cluster is deleted.
   */
  public static Optional<Path> logs() {
    return Optional.of(home().resolve("logs")).filter(LocalCluster::canWrite);
  }

  /**
   * Returns the credentials directory for a cluster that runs only on this machine. It is in the
   * user's home directory if that is writable, and otherwise in the cluster's directory.
   */
  public static Path credentials(Path data) {
    return Optional.of(home())
        .filter(LocalCluster::canWrite)
        .or(() -> containing(data).map(LocalCluster::directory))
        .orElse(data)
        .resolve("credentials");
  }

  /**
   * Returns the directory in which commands find the CA certificate and the token for a replica on
   * another machine.
   */
  public static Path credentialsFor(String host) {
    return home().resolve("hosts").resolve(host);
  }

  /** Creates a directory if it is missing, and returns whether it is writable. */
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
    return possibleReplicas().filter(replica -> replica.data().equals(data)).findFirst();
  }

  /** Returns the replicas that have been set up, by number. */
  public List<LocalReplica> replicas() {
    return possibleReplicas().filter(replica -> Files.isRegularFile(replica.configFile())).toList();
  }

  private Stream<LocalReplica> possibleReplicas() {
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

  /**
   * Records the process that owns the cluster, such as Mininet. That process stops the replicas
   * when it exits.
   */
  public void setOwner(ProcessHandle process) throws IOException {
    ownerFile().write(process);
  }

  /** Returns the process that owns the cluster, if it is still running. */
  public Optional<ProcessHandle> owner() {
    return ownerFile().process();
  }

  private PidFile ownerFile() {
    return new PidFile(directory.resolve("user"));
  }

  /**
   * Runs an action while holding the cluster's lock. Fails immediately if another command holds the
   * lock.
   */
  public <T> T exclusively(Callable<T> action) throws Exception {
    Files.createDirectories(directory);
    try (FileChannel channel =
            FileChannel.open(
                directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock()) {
      if (lock == null) {
        throw new IOException("another command is changing the cluster in " + directory);
      }
      return action.call();
    }
  }

  /** Writes the configuration files of a new cluster, or rewrites those of an existing one. */
  public List<LocalReplica> setUp(LocalClusterPlan plan) throws IOException {
    List<LocalReplica> replicas = possibleReplicas().limit(plan.replicas()).toList();
    String id = id();
    for (LocalReplica replica : replicas) {
      Files.createDirectories(replica.directory());
      Files.writeString(replica.configFile(), plan.configuration(replica, id));
    }
    Files.writeString(planFile(), plan.sizeText());
    return replicas;
  }

  /** Returns a value for the setting {@code cluster.id} of a new cluster. */
  public static String newId() {
    return HexFormat.of().toHexDigits(new SecureRandom().nextLong());
  }

  /** Returns the ID that the settings give the existing data, or a new one if there is no data. */
  private String id() {
    if (possibleReplicas()
        .noneMatch(replica -> Files.exists(replica.data().resolve("partitions")))) {
      return newId();
    }
    return replicas().stream()
        .map(replica -> SettingsReader.values(replica.configFile()).get("cluster.id"))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse("")
        .toString();
  }

  /**
   * Sets up an additional replica with the same settings as the others. When it starts, it waits
   * until the cluster adds it.
   */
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
    updateMembers();
    return added;
  }

  /** Stops a replica that is not a member of the cluster, and deletes its files. */
  public void discard(LocalReplica replica) throws IOException {
    replica.stop(Duration.ofSeconds(10));
    delete(replica);
    updateMembers();
  }

  /** Updates the list of members in every configuration file to the replicas that are set up. */
  private void updateMembers() throws IOException {
    Files.writeString(planFile(), CHANGED);
    List<?> members =
        replicas().stream()
            .map(each ->
                Map.of("id", each.id(), "host", each.host(), "port", LocalReplica.RAFT_PORT))
            .toList();
    for (LocalReplica replica : replicas()) {
      Map<String, Object> values = SettingsReader.values(replica.configFile());
      values.put("members", members);
      Files.writeString(replica.configFile(), SettingsReader.text(values));
    }
  }

  /**
   * Returns whether replicas have been added or removed since the cluster was set up. Such a
   * cluster starts from its configuration files instead of a plan.
   */
  public boolean hasMembershipChanged() throws IOException {
    return sizeText().equals(Optional.of(CHANGED));
  }

  /**
   * Returns the {@link LocalClusterPlan#sizeText} of the existing data, or empty if there is no
   * data.
   */
  public Optional<String> sizeText() throws IOException {
    return Files.isRegularFile(planFile())
        ? Optional.of(Files.readString(planFile()))
        : Optional.empty();
  }

  Path planFile() {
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
    // Delete the data first. If the configuration were deleted first and this failed, no command
    // would find the remaining data.
    if (Files.exists(replica.data())) {
      MoreFiles.deleteRecursively(replica.data(), RecursiveDeleteOption.ALLOW_INSECURE);
    }
    MoreFiles.deleteRecursively(replica.directory(), RecursiveDeleteOption.ALLOW_INSECURE);
  }

  /**
   * Records this as the last started cluster, which commands use if no cluster is running.
   *
   * @return false if this cannot be recorded, for example because the user has no home directory.
   *     Commands then need {@code --dir}
   */
  public boolean rememberAsLastStarted() {
    try {
      Files.createDirectories(home());
      Files.writeString(currentFile(), directory + "\n");
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns the cluster that this user last started, even if its replicas have crashed. The result
   * is empty after {@code vantage cluster stop}, or if the cluster was deleted.
   */
  public static Optional<LocalCluster> lastStarted() {
    try {
      return Optional.of(new LocalCluster(Path.of(Files.readString(currentFile()).strip())))
          .filter(cluster -> !cluster.replicas().isEmpty());
    } catch (IOException | InvalidPathException e) {
      return Optional.empty();
    }
  }

  public boolean isLastStarted() {
    return lastStarted().equals(Optional.of(this));
  }

  /** Undoes {@link #rememberAsLastStarted}, unless another cluster has been started since. */
  public void forgetAsLastStarted() throws IOException {
    if (isLastStarted()) {
      Files.deleteIfExists(currentFile());
    }
  }

  private static Path currentFile() {
    return home().resolve("current");
  }
}
