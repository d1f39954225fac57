package io.vantage.server.cli.apps;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.apps.verification.Expectation;
import io.vantage.network.names.Names;
import io.vantage.network.names.NetworkNames;
import io.vantage.server.api.network.TraceApi;
import io.vantage.server.api.network.TraceApi.PolicyTestRequest;
import io.vantage.server.api.network.TraceApi.PolicyTestResponse;
import io.vantage.server.api.network.TraceApi.PolicyTestResult;
import io.vantage.server.api.schema.Types;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.InputFiles;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands for policies. */
@Command(name = "policy", description = "Tests what the policies allow.")
public final class PolicyCommands {
  private static final int MAX_FILE_BYTES = 4 << 20;

  /**
   * Added to the timeout of the request, because the replica waits while segments are being
   * changed.
   */
  private static final int EXTRA_SECONDS = 10;

  @Command(
      description = {
        "Checks expectations against the rules, without sending a packet.",
        "Each line has the form 'FROM to TO [PROTOCOL[/PORT]]: allowed|denied', and '#'"
            + " begins a comment. If you give the name of a host or a MAC address, all IP addresses of the host are"
            + " tested. A line without a protocol tests ping. Exits with 1 if a test"
            + " fails."
      },
      footer = "  vantage policy test - <<< 'h1 to h5 tcp/80: denied'")
  static int test(
      @Mixin ApiOptions api,
      @Parameters(
              paramLabel = "FILE",
              description = "File with the expectations, or '-' for standard input.")
          Path file) {
    SortedMap<Integer, String> tests = readTests(file, api.names());
    PolicyTestResponse response =
        api.of(TraceApi.class, EXTRA_SECONDS)
            .testPolicy(new PolicyTestRequest(List.copyOf(tests.values())));
    StringBuilder text = new StringBuilder();
    Iterator<Integer> lineNumbers = tests.keySet().iterator();
    for (PolicyTestResult result : response.results()) {
      int line = lineNumbers.next();
      text.append(
          result.passed()
              ? "ok    %s%n".formatted(result.test())
              : "FAIL  %s%n      line %d is %s: %s%n"
                  .formatted(
                      result.test(), line, Types.jsonName(result.outcome()), result.reason()));
    }
    api.warn(response.warnings());
    api.print(
        response,
        text
            + "%d passed, %d failed"
                .formatted(tests.size() - response.failed(), response.failed()));
    return response.failed() == 0 ? ExitCode.OK : ExitCode.FAILED;
  }

  /** Returns the tests in a file by their line numbers. */
  private static SortedMap<Integer, String> readTests(Path file, Names names) {
    List<String> lines = new String(InputFiles.read(file, MAX_FILE_BYTES), UTF_8).lines().toList();
    SortedMap<Integer, String> tests = new TreeMap<>();
    for (int number = 1; number <= lines.size(); number++) {
      String line = lines.get(number - 1).split("#", 2)[0].strip();
      try {
        if (!line.isEmpty()) {
          Expectation.parse(
              line,
              host ->
                  Names.isName(host) && NetworkNames.mininetAddress(host).isEmpty()
                      ? names.resolve(Names.Kind.HOST, host)
                      : host);
          tests.put(number, line);
        }
      } catch (IllegalArgumentException e) {
        throw CliException.usage("%s:%d: '%s': %s", file, number, line, e.getMessage());
      }
    }
    if (tests.isEmpty()) {
      throw CliException.usage(
          "%s has no test. Write lines such as 'h1 to h5 tcp/80: denied'", file);
    }
    return tests;
  }
}
