package io.vantage.server.cli.security;

import io.vantage.cluster.Replica;
import io.vantage.server.api.cluster.AccessApi;
import io.vantage.server.api.cluster.AccessApi.CertificateResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.cluster.InitCommand;
import io.vantage.server.security.Authority;
import io.vantage.server.security.Credentials;
import io.vantage.server.security.Pem;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows, issues and renews certificates. */
@Command(
    name = "certificate",
    description = {
      "Lists, issues and renews TLS certificates.",
      "To issue or renew one, work in the directory of 'vantage cluster init', which has ca.key. Replicas load new"
          + " files within seconds, without a restart."
    })
public final class CertificateCommands {
  @Command(
      description = {
        "Lists the certificates in use, and when they expire.",
        "It fails if one expires within 30 days, or if a replica cannot use its changed"
            + " certificate files."
      },
      footer = "  vantage certificate list")
  static int list(@Mixin ApiOptions api) {
    List<CertificateResponse> all = api.of(AccessApi.class).listCertificates();
    if (api.json) {
      api.out().println(ApiOptions.toJson(ApiOptions.asListResponse("certificates", all)));
    } else {
      new Columns<CertificateResponse>()
          .add("NAME", CertificateResponse::name)
          .add("USE", CertificateResponse::use)
          .add("EXPIRES", each -> each.expires() + (each.expiresSoon() ? " (soon)" : ""))
          .add("PROBLEM", CertificateResponse::problem)
          .print(all, api.out());
    }
    return all.stream().anyMatch(each -> each.expiresSoon() || each.problem().isPresent())
        ? ExitCode.FAILED
        : ExitCode.OK;
  }

  /** The files of a certificate that has been issued. */
  private record IssuedCertificate(String certificate, String key, Instant expires) {}

  /**
   * The options of all commands that issue certificates: the directory of the CA, and the validity.
   */
  static final class IssueOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
        names = "--dir",
        paramLabel = "DIR",
        description = "Directory with ca.key (default: the current one).")
    private Path directory = Path.of(".");

    @Option(
        names = "--days",
        paramLabel = "N",
        description = "How long the certificates are valid (default: ${DEFAULT-VALUE}).")
    private int days = Authority.DAYS;

    @Option(names = "--json", description = "Prints the certificates as JSON.")
    private boolean json;

    Credentials files() {
      return new Credentials(directory);
    }

    Authority authority() throws IOException {
      if (days < 1 || days > 3650) {
        throw CliException.usage("--days must be from 1 to 3650, got %d", days);
      } else if (!files().canIssue()) {
        throw CliException.usage(
            "there is no %s. Name the directory of 'vantage cluster init' with --dir",
            files().key(Credentials.AUTHORITY));
      }
      return new Authority(files());
    }

    void print(List<String> names) throws IOException {
      List<IssuedCertificate> all = new ArrayList<>();
      for (String name : names) {
        Path file = files().certificate(name);
        all.add(
            new IssuedCertificate(
                file.toString(),
                files().key(name).toString(),
                Pem.certificates(file).get(0).getNotAfter().toInstant()));
      }
      PrintWriter out = spec.commandLine().getOut();
      if (json) {
        out.println(ApiOptions.toJson(all));
      } else {
        new Columns<IssuedCertificate>()
            .add("CERTIFICATE", IssuedCertificate::certificate)
            .add("KEY", IssuedCertificate::key)
            .add("EXPIRES", IssuedCertificate::expires)
            .print(all, out);
        out.println("next: copy each certificate to its machine, a new one with its key");
      }
    }
  }

  @Command(
      description = "Issues certificates for new replicas, or adds a host name.",
      footer = "  vantage certificate issue r4=192.0.2.4")
  static void issue(
      @Mixin IssueOptions options,
      @Parameters(
              arity = "1..*",
              paramLabel = "NAME=HOST",
              description =
                  "Name of a replica, and an address or host name at which clients reach it.")
          List<String> arguments)
      throws IOException {
    List<Replica> replicas = arguments.stream().map(InitCommand::parse).toList();
    Authority authority = options.authority();
    for (Replica each : replicas) {
      authority.issueToReplica(each.id().name(), List.of(each.host()), options.days);
    }
    options.print(replicas.stream().map(each -> each.id().name()).distinct().toList());
  }

  @Command(
      name = "switch",
      description = {
        "Issues certificates for switches.",
        "Open vSwitch needs one certificate for each machine. Install it with:"
            + " ovs-vsctl set-ssl NAME.key NAME.crt ca.crt"
      },
      footer = "  vantage certificate switch rack1")
  static void issueToSwitch(
      @Mixin IssueOptions options,
      @Parameters(
              arity = "1..*",
              paramLabel = "NAME",
              description = "Name of a switch, or of its machine.")
          List<String> names)
      throws IOException {
    for (String name : names) {
      if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,49}")) {
        throw CliException.usage("%s: NAME must be up to 50 letters, digits, dots, - or _", name);
      }
    }
    Authority authority = options.authority();
    for (String name : names) {
      authority.issueToSwitch(name, options.days);
    }
    options.print(names);
  }

  @Command(
      description = {
        "Renews certificates, and keeps their keys.",
        "Afterwards, copy each new NAME.crt to its machine."
      },
      footer = "  vantage certificate renew --days 365")
  static void renew(
      @Mixin IssueOptions options,
      @Parameters(
              arity = "0..*",
              paramLabel = "NAME",
              description = "Name of a replica or switch (default: all).")
          List<String> names)
      throws IOException {
    Authority authority = options.authority();
    List<String> renewed = new ArrayList<>();
    for (String name : names == null ? options.files().names() : names) {
      if (authority.renew(name, options.days)) {
        renewed.add(name);
      } else if (names != null) {
        throw new CliException(
            ExitCode.NOT_FOUND,
            "this authority has not issued " + options.files().certificate(name));
      }
    }
    options.print(renewed);
  }
}
