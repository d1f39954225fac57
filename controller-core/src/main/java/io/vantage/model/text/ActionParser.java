package io.vantage.model.text;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.Spelling;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.ActionType;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FieldSlice;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses one list of actions. An old spelling of Open vSwitch, such as {@code mod_vlan_vid},
 * becomes the actions that {@code ovs-ofctl -O OpenFlow13} sends for it.
 */
final class ActionParser {

  private static final Map<String, ActionType<?>> TYPES =
      Maps.uniqueIndex(ActionType.ALL, ActionType::name);

  private static final List<String> NAMES =
      Stream.concat(
              Stream.of(
                  "output",
                  "set_field",
                  "drop",
                  "allow",
                  "count",
                  "load",
                  "move",
                  "resubmit",
                  "ct",
                  "meter",
                  "clear_actions",
                  "write_actions",
                  "write_metadata",
                  "goto_table"),
              TYPES.keySet().stream())
          .toList();

  private static final Map<String, String> ALIASES =
      Map.of("strip_vlan", "pop_vlan", "set_nw_ttl", "mod_nw_ttl", "dec_nw_ttl", "dec_ttl");

  private static final Map<String, Integer> DEFAULT_TYPES =
      Map.of("push_vlan", 0x8100, "push_mpls", 0x8847, "push_pbb", 0x88e7);

  /** Matches the actions that set one field. The group is the field's name. */
  private static final Pattern SETTER =
      Pattern.compile(
          "(?:mod|set)_((?:dl|nw|tp)_(?:src|dst)|nw_tos|nw_ecn|vlan_vid|vlan_pcp|mpls_label|mpls_tc|tunnel)(?:64)?");

  private static final Pattern SLICE =
      Pattern.compile(
          "(?:(?:nxm|oxm)_(?:of|nx)_)?(\\w+)(?:\\[(?:(\\d{1,3})(?:\\.\\.(\\d{1,3}))?)?])?");

  /**
   * Actions of Open vSwitch that Vantage lacks, so that an error does not suggest a similar name.
   */
  private static final Pattern UNSUPPORTED =
      Pattern.compile(
          "learn|conjunction|note|exit|clone|sample|multipath|bundle_load|fin_timeout|encap|decap|check_pkt_larger|delete_field|dec_nsh_ttl");

  private static final Pattern BUNDLE =
      Pattern.compile("symmetric_l3l4\\+udp,(\\w+),hrw,ofport,(?:members|slaves):(.+)");

  private final Match match;
  private final TargetSwitch target;

  /** The number of VLAN tags that the packet is known to have at the current action. */
  private int tags;

  ActionParser(Match match, TargetSwitch target) {
    this.match = match;
    this.target = target;
    this.tags = Field.Protocol.VLAN.missingFrom(match.fields()).isEmpty() ? 1 : 0;
  }

  /** Parses a list that may have instructions. */
  void instructions(String text, FlowRule.Builder rule) {
    List<Clause> clauses = clauses(text);
    List<Action> actions = new ArrayList<>();
    for (int i = 0; i < clauses.size(); i++) {
      Clause clause = clauses.get(i);
      boolean isFirst = i == 0;
      boolean isLast = i == clauses.size() - 1;
      Clause.labelErrors(
          label(clause),
          () -> {
            switch (clause.name()) {
              case "meter" -> {
                checkArgument(
                    isFirst && clause.number(Integer.MAX_VALUE) > 0,
                    "must come first, and have an ID from 1");
                rule.meter(clause.number(Integer.MAX_VALUE));
              }
              case "allow", "count" -> {
                checkArgument(isLast, "must come last");
                clause.requireNoValue();
                rule.allow();
              }
              case "goto_table" -> {
                checkArgument(isLast, "must come last");
                rule.gotoTable(target.tables().applyAsInt(clause.value()));
              }
              default -> actions.addAll(instruction(clause));
            }
          });
    }
    rule.actions(actions);
  }

  /** Parses a list without instructions. */
  List<Action> actions(String text) {
    List<Action> actions = new ArrayList<>();
    clauses(text)
        .forEach(clause -> Clause.labelErrors(label(clause), () -> actions.addAll(action(clause))));
    return List.copyOf(actions);
  }

  private static List<Clause> clauses(String text) {
    return text.strip().equalsIgnoreCase("drop") ? List.of() : Clause.split(text);
  }

  private static String label(Clause clause) {
    return "action '" + clause.text() + "'";
  }

  private List<Action> instruction(Clause clause) {
    return switch (clause.name()) {
      case "clear_actions" -> {
        clause.requireNoValue();
        yield List.of(new Action.ClearActions());
      }
      case "write_actions" -> List.of(new Action.WriteActions(actions(clause.value())));
      case "write_metadata" -> {
        MatchField value = Field.METADATA.parse(clause.value());
        yield List.of(new Action.WriteMetadata(value.value(), value.mask()));
      }
      default -> action(clause);
    };
  }

  private List<Action> action(Clause clause) {
    String value = clause.value();
    return switch (clause.name()) {
      case "output" -> List.of(output(value));
      case "controller" ->
          List.of(
              value.equals("pause")
                  ? new Action.Pause()
                  : toController(value.replaceFirst("^max_len=", "")));
      case "set_field" -> setField(value);
      case "load" -> List.of(load(split(value, "->", "load:VALUE->FIELD[FIRST..LAST]")));
      case "move" -> {
        List<String> ends = split(value, "->", "move:FIELD[FIRST..LAST]->FIELD[FIRST..LAST]");
        yield List.of(new Action.Move(slice(ends.get(0)), slice(ends.get(1))));
      }
      case "push" -> List.of(new Action.Push(register(value)));
      case "pop" -> List.of(new Action.Pop(register(value)));
      case "resubmit" -> List.of(resubmit(value));
      case "bundle" -> List.of(bundle(value));
      case "ct" -> List.of(ConntrackText.parse(value, this::onCommit, this::addressOf));
      case "enqueue" -> {
        List<String> parts =
            split(value.replace(',', ':').replace(":q", ":"), ":", "enqueue:PORT:QUEUE");
        int queue = (int) Field.number(parts.get(1), 0xffff_ffffL);
        yield List.of(new Action.SetQueue(queue), output(parts.get(0)), new Action.PopQueue());
      }
      case "drop" -> throw new IllegalArgumentException("must stand alone: it means no actions");
      case "meter", "goto_table", "clear_actions", "write_actions", "write_metadata" ->
          throw new IllegalArgumentException("is an instruction, which only a rule can have");
      default -> otherAction(clause);
    };
  }

  private Action bundle(String text) {
    Matcher parts = BUNDLE.matcher(text.replace(" ", ""));
    checkArgument(
        parts.matches(),
        "Vantage supports only the form bundle(symmetric_l3l4+udp,BASIS,hrw,ofport,members:PORT,PORT)");
    return new Action.Bundle(
        (int) Field.number(parts.group(1), 0xffff),
        Stream.of(parts.group(2).split(","))
            .map(port -> ((Action.Output) output(port)).port())
            .toList());
  }

  private List<Action> onCommit(String text) {
    checkArgument(
        Clause.split(text).stream().noneMatch(each -> each.name().equals("ct")),
        "exec can only write to ct_mark");
    return actions(text);
  }

  private List<Action> otherAction(Clause clause) {
    String name = ALIASES.getOrDefault(clause.name(), clause.name());
    Matcher setter = SETTER.matcher(name);
    if (TYPES.containsKey(name)) {
      Action action = TYPES.get(name).maker().apply(argument(TYPES.get(name), clause));
      tags +=
          action instanceof Action.PushVlan
              ? 1
              : action instanceof Action.PopVlan && tags > 0 ? -1 : 0;
      return List.of(action);
    } else if (setter.matches()) {
      checkArgument(!clause.value().isEmpty(), "must be %s:VALUE", name);
      return setter(setter.group(1), clause);
    } else if (target.isPort(clause.text())) {
      return List.of(output(clause.text()));
    }
    checkArgument(
        !UNSUPPORTED.matcher(name).matches(),
        "Vantage does not support this action of Open vSwitch");
    throw new IllegalArgumentException("unknown" + Spelling.hint(name, NAMES));
  }

  private static int argument(ActionType<?> type, Clause clause) {
    if (type.bits() == 0) {
      clause.requireNoValue();
      return 0;
    }
    return clause.value().isEmpty() && DEFAULT_TYPES.containsKey(type.name())
        ? DEFAULT_TYPES.get(type.name())
        : clause.number((1L << type.bits()) - 1);
  }

  private Action output(String text) {
    checkArgument(!text.isEmpty(), "must be output:PORT");
    checkArgument(
        !text.contains("[") && !text.contains("="), "Vantage can only output to a fixed port");
    if (text.toLowerCase(Locale.ROOT).startsWith("controller:")) {
      return toController(text.substring(text.indexOf(':') + 1));
    }
    int port = target.port(text);
    checkArgument(
        port != PortNumbers.ANY && port != 0, "is not a port that packets can leave through");
    return new Action.Output(port);
  }

  private static Action toController(String maxLength) {
    checkArgument(!maxLength.contains("="), "Vantage supports only the option max_len");
    return new Action.Output(
        PortNumbers.CONTROLLER,
        maxLength.isEmpty() ? Action.Output.WHOLE_PACKET : (int) Field.number(maxLength, 0xffff));
  }

  private Action resubmit(String text) {
    String[] parts = text.split(",", 2);
    String table = parts.length < 2 ? "" : parts[1].strip();
    return new Action.Resubmit(
        parts[0].isBlank() ? PortNumbers.IN_PORT : target.port(parts[0].strip()),
        table.isEmpty() ? Action.Resubmit.SAME_TABLE : target.tables().applyAsInt(table));
  }

  /**
   * Parses an action such as {@code mod_nw_dst}. A VLAN tag is added if the packet may lack one.
   */
  private List<Action> setter(String name, Clause clause) {
    if (!name.startsWith("vlan_")) {
      String field =
          name.equals("tunnel") ? "tunnel_id" : name.replaceFirst("^nw_(src|dst)", "ip_$1");
      MatchField value =
          MatchText.condition(Clause.of(field, clause.value()), match.fields(), target);
      checkArgument(value.isExact(), "a mask is not allowed here");
      checkArgument(
          !List.of(Field.Protocol.ICMP, Field.Protocol.ICMPV6).contains(value.field().protocol()),
          "ICMP has no ports. To change its type or code, use set_field");
      return List.of(new Action.SetField(value));
    }
    Action set =
        new Action.SetField(
            name.equals("vlan_pcp")
                ? Field.VLAN_PCP.is(clause.number(7))
                : Field.VLAN_VID.is(Field.TAGGED | clause.number(4095), -1));
    // OpenFlow 1.0 has no push_vlan, and adds the tag by itself.
    boolean needsTag =
        tags == 0 && clause.name().startsWith("mod_") && target.version() != OpenFlowVersion.OF_1_0;
    tags += needsTag ? 1 : 0;
    return needsTag ? List.of(new Action.PushVlan(0x8100), set) : List.of(set);
  }

  private List<Action> setField(String text) {
    String form = "set_field:VALUE->FIELD or set_field:FIELD=VALUE";
    List<String> nameAndValue =
        text.contains("->") ? Lists.reverse(split(text, "->", form)) : split(text, "=", form);
    MatchField value =
        MatchText.condition(
            Clause.of(nameAndValue.get(0), nameAndValue.get(1)), match.fields(), target);
    checkArgument(
        value.field() != Field.IN_PORT,
        "in_port cannot be set. To send a packet back, use output:in_port");
    checkArgument(
        !value.equals(MatchField.UNTAGGED),
        "a VLAN ID goes from 1 to 4095. To remove the tag, use pop_vlan");
    return value.isExact() ? List.of(new Action.SetField(value)) : loads(value);
  }

  /**
   * Returns one load for each run of ones in the mask, because OpenFlow 1.3 sets only whole fields.
   */
  private static List<Action> loads(MatchField value) {
    checkArgument(value.field() != Field.VLAN_VID, "a mask is not allowed here");
    BitSet mask = BitSet.valueOf(new long[] {value.maskWithinWidth(), value.highMask()});
    List<Action> loads = new ArrayList<>();
    for (int from = mask.nextSetBit(0), bits; from >= 0; from = mask.nextSetBit(from + bits)) {
      bits = Math.min(Long.SIZE, mask.nextClearBit(from) - from);
      FieldSlice slice = new FieldSlice(value.field(), from, bits);
      loads.add(new Action.Load(slice.read(value).longValue(), slice));
    }
    return loads;
  }

  private Action load(List<String> valueAndSlice) {
    FieldSlice to = slice(valueAndSlice.get(1));
    String value = valueAndSlice.get(0);
    // Open vSwitch also accepts an address here, as in load:10.0.0.1->nw_dst.
    return new Action.Load(
        value.matches("\\w+") ? Field.unsigned(value) : to.field().parse(value).value(), to);
  }

  /** Parses {@code reg0}, {@code reg0[]}, {@code reg0[3]} or {@code NXM_NX_REG0[0..15]}. */
  private static Field register(String text) {
    FieldSlice slice = slice(text);
    checkArgument(
        slice.equals(FieldSlice.of(slice.field())) && slice.field().toString().startsWith("reg"),
        "needs a whole register, such as reg0[]");
    return slice.field();
  }

  private static FieldSlice slice(String text) {
    Matcher parts = SLICE.matcher(text.toLowerCase(Locale.ROOT));
    checkArgument(
        parts.matches(),
        "'%s' must be a field such as reg0[], or some bits such as reg0[0..15]",
        text);
    checkArgument(!parts.group(1).equals("vlan_tci"), "load and move do not support vlan_tci");
    Field field = MatchText.field(parts.group(1), List.of());
    if (parts.group(2) == null) {
      return FieldSlice.of(field);
    }
    int first = Integer.parseInt(parts.group(2));
    int last = parts.group(3) == null ? first : Integer.parseInt(parts.group(3));
    return new FieldSlice(field, first, last - first + 1);
  }

  private static List<String> split(String text, String separator, String form) {
    List<String> parts = Splitter.on(separator).limit(2).trimResults().splitToList(text);
    checkArgument(parts.size() == 2 && !parts.contains(""), "must be %s", form);
    return parts;
  }

  /** Returns the address of a named host, in the IP version that the rule matches. */
  private InetAddress addressOf(String host) {
    Field field =
        Field.Protocol.IPV6.missingFrom(match.fields()).isEmpty() ? Field.IPV6_DST : Field.IP_DST;
    return target.values().apply(field, host).address();
  }
}
