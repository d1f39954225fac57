package io.vantage.server.cli.diagnosis;

import com.google.common.collect.ImmutableMap;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.cli.base.Version;
import io.vantage.server.cli.cluster.ProcessCommandLine;
import io.vantage.server.cli.cluster.ReplicaProcess;
import io.vantage.server.cli.cluster.RunningReplica;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Writes logs, settings and state to a zip file for a bug report. */
@Command(
    name = "support",
    description = {
      "Packs logs, settings and state into a zip file for a bug report.",
      "It collects the files on this machine, even if no replica runs. Use sudo to"
          + " include the logs of the systemd service and of replicas that Mininet has"
          + " started.",
      "It leaves out data directories, TLS keys, the environment, all string values"
          + " in the settings of installed apps, and"
          + " whatever is labelled as a password, token or secret. Addresses of hosts and switches stay in, and so does"
          + " anything else that an app has logged."
    },
    footer = "  vantage support --out report.zip")
public final class SupportCommand extends LocalCommand {
  private static final Path SERVICE_CONFIG = Path.of("/etc/vantage/vantage.conf");
  private static final Pattern CONFIG =
      Pattern.compile(" (?:node|replica run) .*--config[ =](/\\S+)");
  private static final Optional<String> SUDO_USER = LocalCluster.sudoUser();

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "File to create (default: vantage-support-DATE-TIME.zip).")
  private Optional<Path> file = Optional.empty();

  @Option(
      names = "--url",
      paramLabel = "URL",
      description =
          "URL of a replica's API. It may be repeated (default: all that answer locally).")
  private List<String> urls = new ArrayList<>();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Also packs this configuration file and its logs. It may be repeated.")
  private List<Path> configs = new ArrayList<>();

  @Option(names = "--json", description = "Prints the result as JSON.")
  private boolean json;

  private final OffsetDateTime now = OffsetDateTime.now(ZoneId.systemDefault());

  @Override
  public Integer call() throws IOException, InterruptedException {
    String name = "vantage-support-" + DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").format(now);
    Path target = file.orElse(Path.of(name + ".zip"));
    if (Files.exists(target)) {
      throw CliException.usage("%s already exists. Choose another --out", target);
    } else if (!Files.isWritable(target.toAbsolutePath().getParent())) {
      throw CliException.usage("cannot create %s. Choose another --out", target.toAbsolutePath());
    }
    SupportArchive archive = collect();
    create(target);
    int count = archive.write(Files.newOutputStream(target), name);
    if (json) {
      out()
          .println(
              ApiOptions.toJson(
                  ImmutableMap.of(
                      "file", target.toString(), "files", count, "missing", archive.missing())));
    } else {
      archive.missing().forEach(what -> err().println("not included: " + what));
      out().printf("%s: %d files. Look through them before you send it%n", target, count);
    }
    return ExitCode.OK;
  }

  /**
   * Creates a file that only the user can read. Under sudo, the file belongs to the user who ran
   * sudo.
   */
  private static void create(Path file) throws IOException {
    var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    Files.createFile(file, mode);
    if (SUDO_USER.isPresent()) {
      var users = file.getFileSystem().getUserPrincipalLookupService();
      Files.setOwner(file, users.lookupPrincipalByName(SUDO_USER.get()));
    }
  }

  /** Returns the home directory of a local user. */
  private static Optional<Path> homeOf(String user) throws IOException {
    return Files.readAllLines(Path.of("/etc/passwd")).stream()
        .map(line -> line.split(":", -1))
        .filter(fields -> fields.length > 5 && fields[0].equals(user))
        .map(fields -> Path.of(fields[5]))
        .findFirst();
  }

  private SupportArchive collect() throws IOException, InterruptedException {
    SupportArchive archive = new SupportArchive();
    archive.add("machine.txt", this::machine);
    archive.addOutput("switches.txt", "ovs-vsctl", "--timeout=5", "show");
    archive.addOutput("journal.txt", "journalctl", "--unit=vantage", "--lines=10000");
    List<RunningReplica> replicas =
        urls.isEmpty() ? RunningReplica.onThisMachine() : new ArrayList<>();
    for (String url : urls) {
      List<RunningReplica> atUrl = RunningReplica.at(List.of(ApiOptions.baseUrl(url)));
      replicas.addAll(atUrl);
      if (atUrl.isEmpty()) {
        archive.addMissing("state: no replica answers at " + url);
      }
    }
    if (replicas.isEmpty() && urls.isEmpty()) {
      archive.addMissing("state: no replica answers on this machine");
    }
    replicas.forEach(archive::addState);
    configurations().forEach(archive::addConfiguration);
    LocalCluster.logs().ifPresent(archive::addLogs);
    // The user may also have run 'vantage run' without sudo, which logs to the user's own home
    // directory.
    if (SUDO_USER.isPresent()) {
      homeOf(SUDO_USER.get()).ifPresent(home -> archive.addLogs(home.resolve(".vantage/logs")));
    }
    return archive;
  }

  /**
   * Returns the configuration files of the systemd service, of the last started cluster, and of all
   * replica processes, including those that do not respond.
   */
  private Set<Path> configurations() {
    Set<Path> all = new LinkedHashSet<>();
    configs.forEach(each -> all.add(each.toAbsolutePath().normalize()));
    Stream.of(SERVICE_CONFIG).filter(each -> !Files.notExists(each)).forEach(all::add);
    LocalCluster.lastStarted()
        .orElseGet(() -> new LocalCluster(LocalCluster.defaultDirectory()))
        .replicas()
        .stream()
        .map(LocalReplica::configFile)
        .forEach(all::add);
    ProcessHandle.allProcesses()
        .map(ProcessCommandLine::of)
        .filter(command -> command.contains(ReplicaProcess.MAIN_CLASS))
        .flatMap(command -> CONFIG.matcher(command).results())
        .forEach(found -> all.add(Path.of(found.group(1)).normalize()));
    return all;
  }

  private String machine() throws IOException, InterruptedException {
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text, true);
    writer.println(now);
    Stream.of(new Version().getVersion()).forEach(writer::println);
    Stream.of("os.name", "os.version", "os.arch", "vantage.home")
        .forEach(key -> writer.println(key + " " + System.getProperty(key)));
    DoctorCommand.check(false, writer);
    return text.toString();
  }
}
