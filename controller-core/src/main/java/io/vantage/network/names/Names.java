package io.vantage.network.names;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.Spelling;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Purpose;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The names by which users know their switches, ports, hosts and tables. Everything else in Vantage
 * works with IDs, so names are resolved when a request arrives, and added when a result is shown.
 *
 * <p>An instance is a snapshot, and reads each kind of names only when it is needed. It is not
 * thread-safe. Methods that resolve a name throw an {@link UnknownNameException} if it is unknown
 * or ambiguous.
 */
public final class Names {
  private static final Pattern NAME =
      Pattern.compile("(?!\\p{XDigit}{16}$|(\\p{XDigit}{1,2}-){5})[A-Za-z][\\w.-]{0,39}");
  private static final Pattern ID_IN_TEXT =
      Pattern.compile("(?<![\\w:@.])([0-9a-f]{16})(/\\d+)?\\b");
  private static final Pattern MAC_IN_TEXT =
      Pattern.compile("(?<= )([0-9a-f]{2}:){5}[0-9a-f]{2}(?![\\w:])");
  private static final int ID_DIGITS = 16;
  private static final int MAX_CANDIDATES = 12;

  /** What can have a name. */
  public enum Kind {
    SWITCH,
    PORT,
    HOST,
    TABLE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final Function<Kind, Map<String, String>> reader;
  private final Map<Kind, Index> indexes = new EnumMap<>(Kind.class);

  private record Index(Map<String, String> nameById, ListMultimap<String, String> idsByName) {}

  /**
   * Creates a snapshot.
   *
   * @param reader returns the names by ID. An ID is the text of a {@link DatapathId}, a {@link
   *     ConnectPoint} or a {@link MacAddress}, or the number of a table
   */
  public Names(Function<Kind, Map<String, String>> reader) {
    this.reader = reader;
  }

  /** Returns whether a text has the form of a name, rather than that of an ID or address. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  private Index index(Kind kind) {
    return indexes.computeIfAbsent(
        kind,
        missing -> {
          Map<String, String> byId = reader.apply(kind);
          return new Index(byId, Multimaps.index(byId.keySet(), byId::get));
        });
  }

  /** Returns all names of a kind by ID, including ambiguous ones. */
  public Map<String, String> all(Kind kind) {
    return index(kind).nameById;
  }

  /**
   * Returns the IDs that have a name. There may be several, for example if every bridge is called
   * br0.
   */
  public List<String> idsOf(Kind kind, String name) {
    return index(kind).idsByName.get(name);
  }

  /** Returns the name of an ID, unless it has none or shares it with another. */
  public Optional<String> of(Kind kind, Object id) {
    return Optional.ofNullable(all(kind).get(id.toString()))
        .filter(name -> idsOf(kind, name).size() == 1);
  }

  /** Returns the name of an ID, or else the ID itself. */
  public String label(Kind kind, Object id) {
    return of(kind, id).orElseGet(id::toString);
  }

  /**
   * Replaces the IDs of switches and ports in a text for people, for example by {@code s1}, {@code
   * s1-eth2} or {@code core/uplink}.
   */
  public String insertInto(String text) {
    if (!hasDigitsOfId(text)) {
      return text;
    }
    return ID_IN_TEXT
        .matcher(text)
        .replaceAll(id -> {
          String sw = label(Kind.SWITCH, id.group(1));
          if (id.group(2) == null || sw.equals(id.group(1))) {
            return sw + Strings.nullToEmpty(id.group(2));
          }
          String port = all(Kind.PORT).getOrDefault(id.group(), id.group(2).substring(1));
          return port.startsWith(sw + "-") ? port : sw + "/" + port;
        });
  }

  /** Saves the search with a pattern, which takes much of the time of printing a long table. */
  private static boolean hasDigitsOfId(String text) {
    int digits = 0;
    for (int i = 0; i < text.length() && digits < ID_DIGITS; i++) {
      digits = HexFormat.isHexDigit(text.charAt(i)) ? digits + 1 : 0;
    }
    return digits == ID_DIGITS;
  }

  /**
   * Does what {@link #insertInto(String)} does, and also replaces the MAC addresses of hosts,
   * except those in a match.
   */
  public String insertWithHostsInto(String text) {
    return MAC_IN_TEXT.matcher(insertInto(text)).replaceAll(mac -> label(Kind.HOST, mac.group()));
  }

  /** Returns a rule whose purpose has names in place of the IDs of hosts, switches and ports. */
  public FlowRule insertInto(FlowRule rule) {
    if (rule.purpose().text().isEmpty()) {
      return rule;
    }
    String text = insertWithHostsInto(rule.purpose().text());
    return text.equals(rule.purpose().text())
        ? rule
        : rule.toBuilder().purpose(new Purpose(rule.purpose().kind(), text)).build();
  }

  /** Returns the ID that has a name. */
  public String resolve(Kind kind, String name) {
    List<String> ids = idsOf(kind, name);
    if (ids.size() > 1) {
      throw new UnknownNameException(
          "the %s name '%s' is ambiguous. Use one of these: %s".formatted(kind, name, list(ids)));
    }
    return ids.stream()
        .findFirst()
        .orElseThrow(() -> unknown(kind.toString(), name, all(kind).values()));
  }

  /**
   * Resolves a name or a datapath ID. As in Mininet, s5 is the switch 5, unless that has another
   * name.
   */
  public DatapathId switchId(String text) {
    boolean isId =
        !isName(text)
            || (text.matches("[sS]\\d{1,18}")
                && idsOf(Kind.SWITCH, text).isEmpty()
                && of(Kind.SWITCH, DatapathId.parse(text)).isEmpty());
    return DatapathId.parse(isId ? text : resolve(Kind.SWITCH, text));
  }

  /** Resolves the name of a port, or {@code SWITCH/PORT} with names or numbers. */
  public ConnectPoint port(String text) {
    if (isName(text)) {
      return port(resolve(Kind.PORT, text));
    }
    int slash = text.indexOf('/');
    checkArgument(
        slash > 0, "must be SWITCH/PORT or the name of a port, for example s1/2, got %s", text);
    return port(switchId(text.substring(0, slash)), text.substring(slash + 1));
  }

  /** Resolves the name or number of a port of one switch. */
  public ConnectPoint port(DatapathId dpid, String text) {
    if (!isName(text) || PortNumbers.isName(text.toLowerCase(Locale.ROOT))) {
      return new ConnectPoint(dpid, PortNumbers.parse(text));
    }
    String prefix = dpid + "/";
    Map<String, String> own = Maps.filterKeys(all(Kind.PORT), id -> id.startsWith(prefix));
    return idsOf(Kind.PORT, text).stream()
        .filter(own::containsKey)
        .findFirst()
        .map(this::port)
        .orElseThrow(
            // This suggests no similar name, because s1-eth1 is no replacement for s2-eth1.
            () ->
                new UnknownNameException(
                    "no port of switch %s is named '%s'. %s"
                        .formatted(label(Kind.SWITCH, dpid), text, candidates(own.values()))));
  }

  /** Resolves the name or number of a flow table. */
  public int table(String text) {
    return (int) Field.number(isName(text) ? resolve(Kind.TABLE, text) : text, 254);
  }

  private static UnknownNameException unknown(String what, String name, Collection<String> known) {
    return new UnknownNameException(
        "no %s is named '%s'. %s%s"
            .formatted(
                what,
                name,
                Spelling.closest(name, known).map(near -> "Did you mean " + near + "? ").orElse(""),
                candidates(known)));
  }

  private static String candidates(Collection<String> known) {
    return known.isEmpty() ? "None has a name yet" : "Known: " + list(known);
  }

  private static String list(Collection<String> all) {
    return String.join(", ", Iterables.limit(all, MAX_CANDIDATES))
        + (all.size() > MAX_CANDIDATES ? ", ... (" + all.size() + ")" : "");
  }
}
