package io.vantage.server.rest;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.apps.segments.Segments;
import io.vantage.apps.support.DesiredRules;
import io.vantage.apps.verification.Expectation;
import io.vantage.apps.verification.PacketTracer;
import io.vantage.apps.verification.Trace;
import io.vantage.model.FlowRule;
import io.vantage.network.NetworkView;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.FieldError;
import io.vantage.server.openapi.Needs;
import io.vantage.server.openapi.Role;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

@Description("Tests of what the policies allow.")
record PolicyResource(ApiContext backend) {
  private static final int MAX_TESTS = 10_000;
  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration ROLLOUT = Duration.ofSeconds(8);

  @Description("Expectations to check.")
  @Sent(examples = "{\"tests\": [\"h1 to h5 tcp/80: denied\"]}")
  private record PolicyTestsSent(
      @Description("Lines of the form FROM to TO [PROTOCOL[/PORT]]: allowed|denied.")
          @Bounds(min = 1, max = MAX_TESTS)
          List<String> tests) {}

  @Description("The result of one test.")
  private record PolicyTestAnswer(
      @Description("The line.") String test,
      @Description("Whether the outcome is the expected one.") boolean passed,
      @Description("What becomes of the packets; unknown if a host is unknown or out of reach.")
          Trace.Outcome outcome,
      @Description("Where they arrive, or what drops them.") String reason) {}

  @Description("The results of tests.")
  private record PolicyTestsAnswer(
      @Description("Number of tests that have failed.") long failed,
      @Description("In the order of the tests.") List<PolicyTestAnswer> results,
      @Description("Why the rules may differ from the settings.") List<String> warnings) {}

  @Needs(Role.VIEWER)
  @Route(
      value = "POST policy/tests",
      notes =
          "Sends no packet and changes nothing. Waits for a change of segments that is under way.")
  @Description("Checks expectations against the desired rules")
  PolicyTestsAnswer testPolicy(PolicyTestsSent body) {
    List<Expectation> expectations = new ArrayList<>();
    List<FieldError> errors = new ArrayList<>();
    for (int at = 0; at < body.tests.size(); at++) {
      try {
        expectations.add(Expectation.parse(body.tests.get(at)));
      } catch (IllegalArgumentException e) {
        errors.add(new FieldError("tests[" + at + "]", String.valueOf(e.getMessage())));
      }
    }
    Problem.check(errors);
    awaitSegments();
    PacketTracer tracer = PacketTracer.ofPolicies(backend.view());
    List<PolicyTestAnswer> results = new ArrayList<>();
    for (Expectation expected : expectations) {
      Trace result = expected.test(tracer);
      String line = body.tests.get(results.size());
      results.add(
          new PolicyTestAnswer(
              line, result.outcome() == expected.outcome(), result.outcome(), result.reason()));
    }
    return new PolicyTestsAnswer(
        results.stream().filter(each -> !each.passed).count(), results, leftovers());
  }

  private List<String> leftovers() {
    NetworkView view = backend.view();
    Set<String> owners =
        view.topology().switches().keySet().stream()
            .flatMap(dpid -> DesiredRules.rulesOn(view, dpid))
            .filter(rule -> !rule.hasTimeout())
            .map(FlowRule::owner)
            .collect(Collectors.toSet());
    return backend.apps().list().entrySet().stream()
        .filter(app -> !app.getValue().run() && owners.contains(app.getKey()))
        .map(
            app ->
                "app "
                    + app.getKey()
                    + " is stopped; the rules that it has left apply, not its settings")
        .toList();
  }

  private void awaitSegments() {
    long end = System.nanoTime() + ROLLOUT.toNanos();
    while (Segments.isChanging(backend.view()) && backend.apps().list().get(Segments.NAME).run()) {
      if (System.nanoTime() - end >= 0) {
        throw Problem.timeout(
            "the switches have not confirmed a change of segments yet; try again");
      }
      Uninterruptibles.sleepUninterruptibly(POLL);
    }
  }
}
