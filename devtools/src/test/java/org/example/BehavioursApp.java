package org.example;

import io.vantage.apps.intent.AppIntents;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import io.vantage.path.Constraints;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Tries what an app can rely on, and says what has happened. It must do the same in the test kit
 * and in a real cluster.
 */
public final class BehavioursApp implements App {
  @Override
  public String name() {
    return "behaviours";
  }

  @Override
  public void start(AppContext context) {
    AppMap<Integer> map = context.map("numbers", String::valueOf, Integer::valueOf);
    map.put("start", 1).join();
    AppIntents intents = new AppIntents(context);
    DatapathId first = new DatapathId(1);
    FlowRule rule = FlowRule.on(first).match(MatchField.IPV6).build();
    Map<String, Supplier<Object>> behaviours =
        Map.of(
            "update", () -> map.update("start", old -> old.map(number -> number + 1)).join(),
            "dependent", () -> map.put("other", 1).thenApply(done -> 1).join(),
            "one-thread",
                () -> {
                  List<String> calls = new ArrayList<>();
                  context.schedule(Duration.ZERO, () -> calls.add("task"));
                  map.put("other", 2).join();
                  return calls;
                },
            "rule",
                () -> {
                  context.addFlows(List.of(rule)).join();
                  return context.whenInstalled(List.of(rule.key()), Duration.ofSeconds(5)).join();
                },
            "foreign",
                () ->
                    context
                        .removeFlows(
                            context.network().flows(first).stream()
                                .map(FlowEntry::rule)
                                .filter(each -> each.owner().equals("forwarding"))
                                .map(FlowRule::key)
                                .toList())
                        .join(),
            "metrics",
                () ->
                    context
                        .linkMetrics()
                        .join()
                        .weight(context.network().topology().links().first()),
            "add-intent",
                () ->
                    intents
                        .put(
                            "pair",
                            id ->
                                new Intent.HostToHost(
                                    id,
                                    new HostKey(new MacAddress(1), 0),
                                    new HostKey(new MacAddress(2), 0),
                                    Constraints.NONE,
                                    false))
                        .isDone(),
            "intent", () -> intents.status("pair").map(IntentStatus::state));
    context.serve(
        "POST",
        "try/{name}",
        request -> outcomeOf(behaviours.get(request.parameters().get("name"))));
  }

  private static String outcomeOf(Supplier<Object> behaviour) {
    try {
      return behaviour.get().toString();
    } catch (RuntimeException e) {
      return Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName();
    }
  }
}
