package io.vantage.apps.limits;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.auto.service.AutoService;
import com.google.common.collect.Lists;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.policy.Policy;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Meter;
import io.vantage.network.NetworkView;
import io.vantage.northbound.App;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.CheckedSettings.Finding;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Limits the rate of IP traffic, with one meter per limit. The settings have one line of text per
 * limit, and the first limit that matches a packet applies.
 *
 * <p>A limit with {@code host=} has its meter on that host's switch, and counts sent and received
 * traffic together. Any other limit has a meter on every switch with edge ports, and each switch
 * enforces the limit separately.
 *
 * <p>A limit keeps its meter when it moves in the list. A limit whose rate changes gets a new
 * meter. Modifying the old meter would take effect at once, whereas a new meter takes effect only
 * when the flow rules are replaced, together with the changes to the other limits.
 */
@AutoService(App.class)
public final class Limits implements InternalApp {

  private static final String NAME = "limits";
  private static final int MAX_LIMITS = 500;
  private static final int MAX_KBPS = 100_000_000;

  /**
   * The settings of the app.
   *
   * @param limits the limits in order, such as {@code host=10.0.0.1 kbps=1000} or {@code proto=udp
   *     kbps=500}
   */
  public record Settings(List<String> limits) implements CheckedSettings {
    public static final Settings DEFAULT = new Settings(List.of());

    public Settings {
      var _ = parse(limits);
      limits = List.copyOf(limits);
    }

    private static List<Limit> parse(List<String> limits) {
      return SettingLine.parseAll("limits", limits, MAX_LIMITS, Limit::parse);
    }

    @Override
    public List<Finding> check(NetworkView network) {
      if (limits.isEmpty()) {
        return List.of();
      }
      Findings findings = new Findings(network, "limits");
      Set<Long> seen = new HashSet<>();
      findings.forEachLine(
          limits,
          Limit::parse,
          limit -> {
            findings.checkSelector(
                limit.traffic,
                limit.traffic.host().isPresent()
                    ? "it has no limit"
                    : "only that address is limited");
            if (!seen.add(limit.cookie)) {
              findings.warn("an earlier line selects the same traffic, so this one has no effect");
            }
          });
      findings.checkSwitches("Nothing is limited there");

      return findings.finish(NAME);
    }
  }

  /**
   * One rate limit.
   *
   * @param burstKbits the burst size, or 0 to let the switch decide
   */
  private record Limit(TrafficSelector traffic, int kbps, int burstKbits, long cookie) {
    /**
     * Parses a line such as {@code host=10.0.0.1 kbps=1000} or {@code dst=10.0.1.0/24 kbps=500}.
     *
     * @throws IllegalArgumentException if the text is invalid. The message says which part is wrong
     */
    static Limit parse(String text) {
      SettingLine line =
          SettingLine.parse(text, TrafficSelector.selectorKeysAnd("kbps", "burst"))
              .requireOnlyKeyValuePairs();
      int kbps = line.number("kbps", 1, MAX_KBPS).orElseThrow(SettingLine.missing("kbps"));
      int burst = line.number("burst", 1, MAX_KBPS).orElse(0);
      checkArgument(
          TrafficSelector.hasSelectorKey(line),
          "must have at least one of %s",
          String.join(", ", TrafficSelector.KEYS));
      TrafficSelector traffic = TrafficSelector.of(line);
      return new Limit(traffic, kbps, burst, RuleList.cookie(traffic.identity()));
    }

    Meter meter(SwitchInfo sw, int id) {
      return new Meter(sw.id(), id, Meter.Unit.KBPS, kbps, burstKbits, NAME);
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "Limits the rate of traffic.";
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(InternalContext context) {
    Policy policy = new Policy(context, "the limits");
    context.configure(
        Settings.DEFAULT,
        settings -> {
          List<Limit> limits = Settings.parse(settings.limits);
          policy.setLines(
              settings.limits,
              Lists.transform(limits, Limit::cookie),
              limits.stream().map(Limit::traffic));
          policy.reconciler.setDesired((sw, topology) -> {
            boolean isEdgeSwitch = Policy.isAtEdge(context, sw, topology, Port::up);
            Predicate<Limit> applies =
                limit ->
                    limit
                        .traffic
                        .host()
                        .map(host -> policy.hosts.switchesOf(host).contains(sw.id()))
                        .orElse(isEdgeSwitch);
            return desiredRules(context, sw, limits.stream().filter(applies).toList(), policy);
          });
        });
  }

  private static DesiredRules desiredRules(
      InternalContext context, SwitchInfo sw, List<Limit> limits, Policy policy) {
    if (limits.isEmpty() || !sw.hasOvsExtensions()) {
      return DesiredRules.NOTHING;
    }
    DesiredRules before = context.rules().on(sw.id());
    Map<Long, Set<Integer>> meterIdsByCookie = new HashMap<>();
    for (FlowRule rule : before.rules()) {
      rule.meter()
          .ifPresent(id ->
              meterIdsByCookie.computeIfAbsent(rule.cookie(), any -> new TreeSet<>()).add(id));
    }
    Set<Meter> ownMeters = new HashSet<>(before.meters());
    Set<Integer> allMeterIds =
        context.network().meters(sw.id()).stream()
            .map(entry -> entry.meter().id())
            .collect(Collectors.toSet());
    PrimitiveIterator.OfInt freeMeterIds =
        IntStream.iterate(TableLayout.LIMIT_METERS, id -> id + 1)
            .filter(id -> !allMeterIds.contains(id))
            .iterator();
    RuleList list = new RuleList(sw, Stage.LIMITS, policy);
    list.dropDoubleTags();
    Map<Long, Meter> meters = new LinkedHashMap<>();
    for (Limit limit : limits) {
      List<Match> matches = limit.traffic.matches(policy.hosts, /* strict= */ false);
      if (!matches.isEmpty() && !meters.containsKey(limit.cookie)) {
        // Reuse the limit's meter if its rate and burst size have not changed.
        int id =
            meterIdsByCookie.getOrDefault(limit.cookie, Set.of()).stream()
                .filter(known -> ownMeters.contains(limit.meter(sw, known)))
                .findFirst()
                .orElseGet(freeMeterIds::nextInt);
        meters.put(limit.cookie, limit.meter(sw, id));
        list.add(
            limit.cookie,
            policy.purposeOf(limit.cookie),
            matches,
            rule -> rule.meter(id).gotoTable(sw.tableAfter(Stage.LIMITS)));
      }
    }
    return new DesiredRules(list.rules(), List.copyOf(meters.values()), List.of());
  }
}
