package io.vantage.server.cli;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.net.InetAddresses;
import com.google.common.net.InternetDomainName;
import com.typesafe.config.ConfigUtil;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the configuration files of a cluster on several machines. */
@Command(
    description = {
      "Writes a configuration file for each replica of a cluster on several machines.",
      "For example, r1=192.0.2.1 creates r1.conf. Prints what to do next. Never overwrites a file."
    })
final class InitCommand extends LocalCommand {
  /** HOST or HOST:PORT, with an IPv6 address in brackets. */
  private static final Pattern PLACE = Pattern.compile("(\\[.+]|[A-Za-z0-9.-]+)(?::([0-9]{1,9}))?");

  @Parameters(
      arity = "1..*",
      paramLabel = "NAME=HOST[:PORT]",
      description =
          "Name of each replica, and the address or host name where the others reach it (default"
              + " port: 5679).")
  private List<String> words;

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
        "Serves the REST API and the web page on the replica's address instead of on loopback"
            + " only.",
        "They have no login: restrict access with a firewall."
      })
  private boolean remoteApi;

  @Option(names = "--json", description = "Prints the replicas and their files as JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    List<Replica> members = members();
    if (data.isBlank()) {
      throw new CliException(ExitCode.USAGE, "--data must not be empty");
    }
    for (Replica member : members) {
      if (Files.exists(file(member))) {
        throw CliException.usage(
            "%s already exists; move it away, or choose another --dir", file(member));
      }
    }
    Files.createDirectories(directory);
    for (Replica member : members) {
      Files.writeString(file(member), text(member, members), StandardOpenOption.CREATE_NEW);
    }
    if (json) {
      out().println(json(members));
    } else {
      members.forEach(member -> out().println(file(member) + "  for " + member.host()));
      out()
          .printf(
              """
              next: copy each file to its machine as /etc/vantage/vantage.conf, and run there
                    vantage node --config /etc/vantage/vantage.conf
                    (or, with the Debian package: sudo systemctl enable --now vantage)
              The cluster works as long as %d of %d replicas run. See docs/several-machines.md
              """,
              members.size() / 2 + 1, members.size());
    }
    return ExitCode.OK;
  }

  private Path file(Replica member) {
    return directory.resolve(member.id() + ".conf");
  }

  private List<Replica> members() {
    List<Replica> members = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (String word : words) {
      try {
        Replica member = member(word);
        checkArgument(
            !isOfOneMachine(member.host()),
            "other machines cannot reach this address; 'vantage cluster start' runs all replicas on one"
                + " machine");
        checkArgument(seen.add(member.id().name()), "two replicas are named %s", member.id());
        checkArgument(
            seen.add(member.host() + " " + member.port()), "another replica has this address");
        members.add(member);
      } catch (IllegalArgumentException e) {
        throw CliException.usage("%s: %s", word, e.getMessage());
      }
    }
    return members;
  }

  /**
   * Reads NAME=HOST[:PORT]; throws {@link IllegalArgumentException} with the rule that it breaks.
   */
  static Replica member(String word) {
    int equals = word.indexOf('=');
    checkArgument(equals >= 0, "must be NAME=HOST, for example r1=192.0.2.1");
    Matcher place = PLACE.matcher(word.substring(equals + 1));
    String host = place.matches() ? place.group(1).replaceAll("[\\[\\]]", "") : "";
    checkArgument(
        InetAddresses.isInetAddress(host) || InternetDomainName.isValid(host),
        "HOST must be an IP address or a host name, for example 192.0.2.1, [2001:db8::1] or"
            + " c1.example.org");
    int port = place.group(2) == null ? LocalReplica.RAFT_PORT : Integer.parseInt(place.group(2));
    return new Replica(new ReplicaId(word.substring(0, equals)), host, port);
  }

  private static boolean isOfOneMachine(String host) {
    if (!InetAddresses.isInetAddress(host)) {
      return host.equals("localhost");
    }
    InetAddress address = InetAddresses.forString(host);
    return address.isLoopbackAddress() || address.isAnyLocalAddress();
  }

  private String text(Replica member, List<Replica> members) {
    // Many machines take their own name for a loopback address.
    String remote = InetAddresses.isInetAddress(member.host()) ? member.host() : "0.0.0.0";
    return """
        # Replica %s of %d, written by 'vantage init' and yours to edit. More: docs/vantage.conf
        # `replica`%s must differ between replicas; everything else must be the same on all of them.
        vantage {
          replica = %s
          members = [
        %s
          ]

          # Used by this replica only. If it is lost, see docs/several-machines.md.
          data-directory = %s

          # Accepts switches from other machines.
          openflow { bind = 0.0.0.0, port = %d }

          # %s
          http { bind = "%s", port = %d }

          apps = %s

          # For one data centre. On a WAN: an election timeout of at least ten round-trip times.
          cluster { election-timeout = 400ms, heartbeat = 80ms }
        }
        """
        .formatted(
            member.id(),
            members.size(),
            remoteApi ? " and `http.bind`" : "",
            member.id(),
            members.stream()
                .map(
                    m ->
                        "    { id = %s, host = \"%s\", port = %d }"
                            .formatted(m.id(), m.host(), m.port()))
                .collect(Collectors.joining("\n")),
            ConfigUtil.quoteString(data),
            LocalReplica.OPENFLOW_PORT,
            remoteApi
                ? "The API and the web page have no login: restrict access with a firewall."
                : "The API and the web page have no login, so only this machine can reach them.",
            remoteApi ? remote : "127.0.0.1",
            LocalReplica.HTTP_PORT,
            LocalCluster.DEFAULT_APPS);
  }

  private String json(List<Replica> members) {
    ArrayNode array = JsonText.object().arrayNode();
    for (Replica member : members) {
      ObjectNode node = array.addObject().put("replica", member.id().name());
      node.put("host", member.host()).put("port", member.port());
      node.put("file", file(member).toString());
    }
    return array.toPrettyString();
  }
}
