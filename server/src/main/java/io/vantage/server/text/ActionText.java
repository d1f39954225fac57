package io.vantage.server.text;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import io.vantage.model.Action;
import io.vantage.model.ActionType;
import io.vantage.model.Field;
import io.vantage.model.PortNumbers;
import io.vantage.model.Spelling;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Converts actions to and from text. Examples are {@code output:2}, {@code output:controller:128},
 * {@code group:1}, {@code set_field:ip_dst=10.0.0.1}, {@code push_vlan:0x8100}, {@code pop_vlan},
 * {@code set_queue:3} and {@code dec_ttl}.
 *
 * <p>The actions of a list are separated by commas, and {@code drop} is the empty list. The parser
 * also accepts Open vSwitch syntax such as {@code flood} and {@code mod_nw_dst:10.0.0.1}.
 */
public final class ActionText {
  private static final List<String> NAMES =
      Stream.concat(
              Stream.of("output", "set_field", "drop"),
              ActionType.ALL.stream().map(ActionType::name))
          .toList();

  private static final CharMatcher ARGUMENT_SEPARATOR = CharMatcher.anyOf(":=");

  private ActionText() {}

  /**
   * Parses a list of actions.
   *
   * @throws IllegalArgumentException if an action is unknown or invalid. The message names the
   *     action.
   */
  public static List<Action> parseList(String text) {
    if (text.isBlank() || text.strip().equalsIgnoreCase("drop")) {
      return List.of();
    }
    return text.indexOf(',') < 0
        ? List.of(parse(text))
        : Stream.of(text.split(",", -1)).map(ActionText::parse).toList();
  }

  /**
   * Parses one action. It does not accept {@code drop}, which is valid only in {@link #parseList}.
   */
  public static Action parse(String text) {
    return parse(text, ActionText::requireInstallable);
  }

  /**
   * Parses whatever {@link #text} returns. Unlike {@link #parse}, it also accepts actions that
   * users may not install, because the rules of other controllers can contain them.
   */
  public static Action parseListed(String text) {
    return parse(text, UnaryOperator.identity());
  }

  private static Action parse(String text, UnaryOperator<Action> check) {
    String stripped = text.strip();
    int end = ARGUMENT_SEPARATOR.indexIn(stripped);
    String name = end < 0 ? stripped : stripped.substring(0, end);
    try {
      String argument = end < 0 ? "" : stripped.substring(end + 1).strip();
      return check.apply(action(name.toLowerCase(Locale.ROOT), argument));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("action '" + stripped + "': " + e.getMessage(), e);
    }
  }

  private static Action requireInstallable(Action action) {
    if (action instanceof Action.Output output) {
      checkArgument(
          output.port() != PortNumbers.ANY && output.port() != 0,
          "is not a port that packets can leave through");
    } else if (action instanceof Action.SetField set) {
      checkArgument(set.field().isExact(), "a mask is not allowed here");
      checkArgument(set.field().field() != Field.IN_PORT, "in_port cannot be set");
    }
    return action;
  }

  private static Action action(String name, String argument) {
    return switch (name) {
      case "output" -> output(requireArgument(argument, "output:PORT"));
      case "set_field" -> setField(requireArgument(argument, "set_field:FIELD=VALUE"));
      case "drop" -> throw new IllegalArgumentException("must stand alone: it means no actions");
      default -> {
        for (ActionType<?> type : ActionType.ALL) {
          if (type.name().equals(name)) {
            yield type.maker().apply(number(type, argument));
          }
        }
        if (PortNumbers.isName(name)) {
          yield output(argument.isEmpty() ? name : name + ":" + argument);
        } else if (name.matches("mod_(dl|nw)_(src|dst)")) {
          yield setField(name.substring(4), requireArgument(argument, name + ":VALUE"));
        }
        throw new IllegalArgumentException("unknown" + Spelling.hint(name, NAMES));
      }
    };
  }

  private static int number(ActionType<?> type, String argument) {
    if (type.bits() == 0) {
      checkArgument(argument.isEmpty(), "takes no argument");
      return 0;
    } else if (type.type() == Action.PushVlan.class && argument.isEmpty()) {
      return 0x8100;
    }
    return (int)
        Field.number(requireArgument(argument, type.name() + ":ID"), (1L << type.bits()) - 1);
  }

  private static Action output(String argument) {
    int colon = argument.indexOf(':');
    int port = PortNumbers.parse(colon < 0 ? argument : argument.substring(0, colon));
    return colon < 0
        ? new Action.Output(port)
        : new Action.Output(
            port, (int) Field.number(argument.substring(colon + 1).strip(), 0xffff));
  }

  private static Action setField(String argument) {
    int arrow = argument.indexOf("->");
    int equals = argument.indexOf('=');
    if (arrow > 0) { // as Open vSwitch writes it
      return setField(argument.substring(arrow + 2), argument.substring(0, arrow));
    }
    checkArgument(equals > 0, "must be set_field:FIELD=VALUE");
    return setField(argument.substring(0, equals), argument.substring(equals + 1));
  }

  private static Action setField(String name, String value) {
    return new Action.SetField(MatchText.field(name, value));
  }

  private static String requireArgument(String argument, String form) {
    checkArgument(!argument.isEmpty(), "must be %s", form);
    return argument;
  }

  /** Formats an action so that {@link #parseListed} can read it. */
  public static String text(Action action) {
    if (action instanceof Action.Output output) {
      String port = "output:" + PortNumbers.text(output.port());
      boolean truncates = output.maxLength() != Action.Output.WHOLE_PACKET;
      return truncates ? port + ":" + output.maxLength() : port;
    } else if (action instanceof Action.SetField set) {
      return "set_field:" + set.field();
    }
    ActionType<?> type = ActionType.of(action);
    int number = type.numberOf(action);
    return switch (type.bits()) {
      case 0 -> type.name();
      case 16 -> type.name() + ":0x" + Integer.toHexString(number);
      default -> type.name() + ":" + Integer.toUnsignedString(number);
    };
  }
}
