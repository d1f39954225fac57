package io.vantage.apps.mirror;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.auto.service.AutoService;
import io.vantage.apps.policy.DesiredRules;
import io.vantage.apps.policy.PolicyLine;
import io.vantage.apps.policy.RuleReconciler;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Device;
import io.vantage.model.Field;
import io.vantage.model.FlowRule;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.Stage;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.PortSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes switches send copies of some packets to another port, in addition to forwarding them. Only
 * packets that the access list and the limits have let pass are copied. The first line of the list
 * that matches a packet applies.
 *
 * <p>A switch with a single table rejects the rules, which show as failed.
 */
@AutoService(App.class)
public final class Mirror implements App {
  /**
   * Not used by other policies: on a switch with a single table, rules with equal keys would
   * conflict.
   */
  static final int FIRST_PRIORITY = 10_000;

  private static final int MAX_MIRRORS = 500;
  private static final int MAX_PORT = 0xffff;

  /**
   * The settings.
   *
   * @param mirrors in order, such as {@code switch=1 port=2 to=5} or {@code switch=1 proto=udp
   *     to=5}
   */
  public record Settings(List<String> mirrors) implements PortSettings {
    public static final Settings DEFAULT = new Settings(List.of());

    public Settings {
      var unused = copies(mirrors);
      mirrors = List.copyOf(mirrors);
    }

    private static List<Copies> copies(List<String> mirrors) {
      return PolicyLine.each("mirrors", mirrors, MAX_MIRRORS, Copies::parse);
    }

    @Override
    public Set<ConnectPoint> ports() {
      return copies(mirrors).stream().flatMap(Copies::ports).collect(Collectors.toSet());
    }
  }

  /**
   * Which packets of a switch are copied.
   *
   * @param port ingress port; empty for any
   * @param to port to which the copies are sent
   */
  private record Copies(DatapathId device, Optional<Integer> port, List<Match> matches, int to) {
    /**
     * Parses a line such as {@code switch=1 port=2 to=5}.
     *
     * @throws IllegalArgumentException naming the invalid part
     */
    static Copies parse(String text) {
      PolicyLine line =
          PolicyLine.parse(text, TrafficSelector.keysAnd("switch", "port", "to")).noWords();
      Optional<Integer> port = line.number("port", 1, MAX_PORT);
      DatapathId device =
          line.value("switch").map(DatapathId::parse).orElseThrow(PolicyLine.missing("switch"));
      MatchField[] at = port.stream().map(Field.IN_PORT::is).toArray(MatchField[]::new);
      List<Match> matches =
          TrafficSelector.isIn(line) ? TrafficSelector.of(line).matches(at) : List.of(Match.of(at));
      int to = line.number("to", 1, MAX_PORT).orElseThrow(PolicyLine.missing("to"));
      if (matches.contains(Match.ANY)) {
        throw new IllegalArgumentException(
            "must have port or at least one of " + String.join(", ", TrafficSelector.KEYS));
      }
      checkArgument(!port.equals(Optional.of(to)), "port and to must differ");
      return new Copies(device, port, matches, to);
    }

    Stream<ConnectPoint> ports() {
      return Stream.concat(port.stream(), Stream.of(to))
          .map(number -> new ConnectPoint(device, number));
    }
  }

  @Override
  public String name() {
    return "mirror";
  }

  @Override
  public void start(AppContext context) {
    RuleReconciler reconciler = new RuleReconciler(context, name());
    context.configure(
        Settings.DEFAULT,
        settings -> {
          List<Copies> mirrors = Settings.copies(settings.mirrors);
          reconciler.want((device, topology) -> DesiredRules.of(rules(device, mirrors)));
        });
  }

  private List<FlowRule> rules(Device device, List<Copies> mirrors) {
    List<FlowRule> rules = new ArrayList<>();
    int priority = FIRST_PRIORITY;
    for (Copies copies : mirrors) {
      if (copies.device().equals(device.id())) {
        for (Match match : copies.matches()) {
          rules.add(
              DesiredRules.rule(device, Stage.MIRRORS, priority, match, name())
                  .output(copies.to())
                  .gotoTable(device.tableAfter(Stage.MIRRORS))
                  .build());
        }
      }
      priority--;
    }
    return rules;
  }
}
