package io.vantage.model.text;

import com.google.common.base.CharMatcher;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.MatchField;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;

/**
 * What a parser must know about the switch for which a rule is written.
 *
 * @param ports its ports, so that a rule can name them as in {@code output:s1-eth2}
 * @param tables resolves the number or name of a table
 * @param values parses the value of a field, in which the name of a host may stand for its address
 */
public record TargetSwitch(
    OpenFlowVersion version,
    Collection<Port> ports,
    ToIntFunction<String> tables,
    BiFunction<Field, String, MatchField> values) {

  /** Any switch that speaks OpenFlow 1.3. Its ports must be given by number. */
  public static final TargetSwitch ANY = new TargetSwitch(OpenFlowVersion.OF_1_3, List.of());

  /** Creates a target that knows no names of tables and hosts. */
  public TargetSwitch(OpenFlowVersion version, Collection<Port> ports) {
    this(version, ports, text -> (int) Field.number(text, 254), Field::parse);
  }

  /** Returns whether the text is the number or name of a port. */
  boolean isPort(String text) {
    return isNumberOrReserved(text) || named(text).isPresent();
  }

  private static boolean isNumberOrReserved(String text) {
    return (!text.isEmpty() && CharMatcher.inRange('0', '9').matchesAllOf(text))
        || PortNumbers.isName(text.toLowerCase(Locale.ROOT));
  }

  private Optional<Port> named(String text) {
    String name = CharMatcher.is('"').trimFrom(text);
    return ports.stream().filter(port -> port.name().equals(name)).findFirst();
  }

  /** Returns the port with this number or name. */
  int port(String text) {
    if (isNumberOrReserved(text) || ports.isEmpty()) {
      int port = PortNumbers.parse(text);
      // ovs-ofctl reads these numbers as the reserved ports of OpenFlow 1.0.
      return port >= 0xfff8 && port <= 0xffff ? 0xffff_0000 | port : port;
    }
    Optional<Port> port = named(text);
    if (port.isEmpty()) {
      // This suggests no similar name, because s1-eth1 is no replacement for s2-eth1.
      List<String> names = ports.stream().map(Port::name).limit(20).toList();
      throw new IllegalArgumentException(
          "'%s' is not a port of this switch, which has %s%s"
              .formatted(
                  text, String.join(", ", names), names.size() < ports.size() ? ", ..." : ""));
    }
    return port.get().number();
  }
}
