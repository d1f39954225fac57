package io.vantage.server.cli.cluster;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.net.InetAddresses;
import com.google.common.net.InternetDomainName;
import com.typesafe.config.ConfigUtil;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
import io.vantage.server.security.Authority;
import io.vantage.server.security.Credentials;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the configuration and the credentials of a cluster on several machines. */
@Command(
    name = "init",
    description = {
      "Writes the files for a cluster on several machines.",
      "These are a certificate authority, the administrator's token, and a configuration, certificate and key for"
          + " each replica. It prints what to do next, and never overwrites a file."
    },
    footer = "  vantage cluster init r1=192.0.2.1 r2=192.0.2.2 r3=192.0.2.3")
public final class InitCommand extends LocalCommand {
  /** Matches HOST or HOST:PORT. An IPv6 address must be in brackets. */
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(\\[.+]|[A-Za-z0-9.-]+)(?::([0-9]{1,9}))?");

  @Parameters(
      arity = "1..*",
      paramLabel = "NAME=HOST[:PORT]",
      description =
          "Name of each replica, and the address or host name where the others reach it (default"
              + " port: 5679).")
  private List<String> arguments;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory for the files (default: the current one).")
  private Path directory = Path.of(".");

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Data directory of each replica on its machine (default: ${DEFAULT-VALUE}).")
  private String data = "/var/lib/vantage";

  @Option(
      names = "--remote-api",
      description = {
        "Also serves the REST API and the web UI to other machines, over HTTPS.",
        "This directory is linked into ~/.vantage/hosts, so that commands with --url"
            + " find the token."
      })
  private boolean remoteApi;

  @Option(
      names = "--insecure-switches",
      description =
          "Accepts switches without TLS. Any program that can connect may then act as a"
              + " switch.")
  private boolean insecureSwitches;

  @Option(names = "--json", description = "Prints the replicas and their files as JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    List<Replica> members = members();
    if (data.isBlank()) {
      throw new CliException(ExitCode.USAGE, "--data must not be empty");
    }
    List<Path> planned = new ArrayList<>(members.stream().map(this::file).toList());
    Stream.concat(
            Stream.of(Credentials.AUTHORITY), members.stream().map(member -> member.id().name()))
        .forEach(name -> planned.addAll(List.of(files().certificate(name), files().key(name))));
    planned.add(files().tokenFile());
    for (Path file : planned) {
      if (Files.exists(file)) {
        throw CliException.usage(
            "%s already exists. Edit it (for --remote-api, set http.bind = 0.0.0.0), or choose another --dir for a new cluster",
            file);
      }
    }
    Files.createDirectories(directory);
    Authority authority = Authority.create(files());
    files().createToken();
    String clusterId = LocalCluster.newId();
    for (Replica member : members) {
      authority.issueToReplica(member.id().name(), List.of(member.host()), Authority.DAYS);
      Files.writeString(
          file(member),
          configurationText(member, members, clusterId),
          StandardOpenOption.CREATE_NEW);
      if (remoteApi) {
        linkCredentials(member.host());
      }
    }
    if (json) {
      out().println(ApiOptions.toJson(members.stream().map(this::replicaFiles).toList()));
    } else {
      members.forEach(member -> out().println(file(member) + "  for " + member.host()));
      out()
          .printf(
              """
              next: copy to /etc/vantage on each machine: NAME.conf as vantage.conf, NAME.crt, NAME.key,
                    ca.crt and admin.token, owned by the replica's user. Keep ca.key here. Then run there
                    vantage replica run --config /etc/vantage/vantage.conf
                    (or, with the Debian package: sudo systemctl enable --now vantage)
              %s
              The first start needs all replicas. The cluster then works as long as %d of %d replicas run.
              See docs/operations/deploy.md
              """,
              insecureSwitches
                  ? "Switches connect without TLS."
                  : "Each switch needs a certificate: vantage certificate switch NAME",
              members.size() / 2 + 1,
              members.size());
    }
    return ExitCode.OK;
  }

  private Credentials files() {
    return new Credentials(directory);
  }

  /**
   * Links the directory into {@code ~/.vantage/hosts}, so that this user's commands find the CA
   * certificate and the token for a host.
   */
  private void linkCredentials(String host) {
    Path link = LocalCluster.credentialsFor(host);
    try {
      Files.createDirectories(link.getParent());
      Files.deleteIfExists(link);
      Files.createSymbolicLink(link, directory.toAbsolutePath().normalize());
    } catch (IOException e) {
      err().println("cannot write " + link + ": commands need VANTAGE_TOKEN and VANTAGE_CA");
    }
  }

  private Path file(Replica member) {
    return directory.resolve(member.id() + ".conf");
  }

  private List<Replica> members() {
    List<Replica> members = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (String argument : arguments) {
      try {
        Replica member = member(argument);
        checkArgument(
            !isLocalOnly(member.host()),
            "other machines cannot reach this address. 'vantage cluster start' runs all replicas on one"
                + " machine");
        checkArgument(seen.add(member.id().name()), "two replicas are named %s", member.id());
        checkArgument(
            seen.add(member.host() + " " + member.port()), "another replica has this address");
        members.add(member);
      } catch (IllegalArgumentException e) {
        throw CliException.usage("%s: %s", argument, e.getMessage());
      }
    }
    return members;
  }

  /**
   * Parses NAME=HOST[:PORT].
   *
   * @throws CliException if the argument is invalid
   */
  public static Replica parse(String argument) {
    try {
      return member(argument);
    } catch (IllegalArgumentException e) {
      throw CliException.usage("%s: %s", argument, e.getMessage());
    }
  }

  private static Replica member(String argument) {
    int equals = argument.indexOf('=');
    checkArgument(equals >= 0, "must be NAME=HOST, for example r1=192.0.2.1");
    Matcher hostAndPort = HOST_AND_PORT.matcher(argument.substring(equals + 1));
    String host = hostAndPort.matches() ? hostAndPort.group(1).replaceAll("[\\[\\]]", "") : "";
    checkArgument(
        InetAddresses.isInetAddress(host) || InternetDomainName.isValid(host),
        "HOST must be an IP address or a host name, for example 192.0.2.1, [2001:db8::1] or"
            + " c1.example.org");
    checkArgument(
        !argument.startsWith(Credentials.AUTHORITY + "="),
        "this name is reserved for the files of the certificate authority");
    int port =
        hostAndPort.group(2) == null
            ? LocalReplica.RAFT_PORT
            : Integer.parseInt(hostAndPort.group(2));
    return new Replica(new ReplicaId(argument.substring(0, equals)), host, port);
  }

  private static boolean isLocalOnly(String host) {
    if (!InetAddresses.isInetAddress(host)) {
      return host.equals("localhost");
    }
    InetAddress address = InetAddresses.forString(host);
    return address.isLoopbackAddress() || address.isAnyLocalAddress();
  }

  private String configurationText(Replica member, List<Replica> members, String clusterId) {
    return """
    # Replica %s of %d, written by 'vantage cluster init' and yours to edit. More: docs/deploy/vantage.conf
    # `replica` and the names of its files differ between replicas. All else must be the same on all of them.
    # Put ca.crt, admin.token, and this replica's certificate and key next to this file.
    vantage {
      replica = %s
      members = [
    %s
      ]

      # Used by this replica only. If it is lost, see docs/operations/deploy.md.
      data-directory = %s

      # %s
      openflow { bind = 0.0.0.0, port = %d, %s }

      # %s
      http { bind = "%s", port = %d }

      apps = %s
      # The replica refuses the data of a cluster with another ID.
      cluster.id = "%s"
      # For one data centre. On a WAN: an election timeout of at least ten round-trip times.
      cluster { election-timeout = 400ms, heartbeat = 100ms }
    }
    """
        .formatted(
            member.id(),
            members.size(),
            member.id(),
            members.stream()
                .map(m ->
                    "    { id = %s, host = \"%s\", port = %d }"
                        .formatted(m.id(), m.host(), m.port()))
                .collect(Collectors.joining("\n")),
            ConfigUtil.quoteString(data),
            insecureSwitches
                ? "Anything that reaches this port can act as a switch."
                : "Switches need a certificate from 'vantage certificate switch'.",
            LocalReplica.OPENFLOW_PORT,
            insecureSwitches
                ? "insecure = true"
                : "tls { certificate = %s.crt, key = %1$s.key, trusted = ca.crt }"
                    .formatted(member.id()),
            remoteApi
                ? "Other machines reach the API and the web UI over HTTPS."
                : "Only this machine reaches the API and the web UI.",
            remoteApi ? "0.0.0.0" : "127.0.0.1",
            LocalReplica.HTTP_PORT,
            LocalCluster.DEFAULT_APPS,
            clusterId);
  }

  /** A replica and its files, for {@code --json}. */
  private record ReplicaFiles(
      ReplicaId replica, String host, int port, String file, String certificate, String key) {}

  private ReplicaFiles replicaFiles(Replica replica) {
    String name = replica.id().name();
    return new ReplicaFiles(
        replica.id(),
        replica.host(),
        replica.port(),
        file(replica).toString(),
        files().certificate(name).toString(),
        files().key(name).toString());
  }
}
