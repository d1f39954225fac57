package io.vantage.openflow.connection;

import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static io.vantage.Timeouts.resultOf;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.openflow.protocol.SampleRules;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchError.Kind;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.FlowMod;
import io.vantage.southbound.SwitchRefusedException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Everything a channel can do, with a bridge of Open vSwitch, in both versions. Needs root. */
@Tag("openvswitch")
class OpenVSwitchTest {
  private static final String BRIDGE = "vantage-of";

  private final RecordingListener listener = new RecordingListener();
  private OpenFlowVersion version;
  private SwitchChannel channel;

  @BeforeAll
  static void startOpenVSwitch() throws Exception {
    Process start =
        new ProcessBuilder("python3", "-B", "../mininet-topologies/openvswitch.py")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    assertTrue(
        start.waitFor(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS) && start.exitValue() == 0,
        "Open vSwitch starts");
  }

  @AfterEach
  void removeBridge() throws Exception {
    ovs("ovs-vsctl", "--if-exists", "del-br", BRIDGE);
  }

  @ParameterizedTest
  @EnumSource(OpenFlowVersion.class)
  void shouldDoEverythingOnOpenVSwitch(OpenFlowVersion spoken) throws Exception {
    version = spoken;
    run();
  }

  private void run() throws Exception {
    OpenFlowSettings settings =
        OpenFlowSettings.of(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10, Optional.empty());
    try (OpenFlowServer server = new OpenFlowServer(settings, listener)) {
      int port = server.start().getPort();
      ovs("ovs-vsctl", "--if-exists", "del-br", BRIDGE);
      ovs(
          "ovs-vsctl",
          "add-br",
          BRIDGE,
          "--",
          "set",
          "bridge",
          BRIDGE,
          "datapath_type=netdev",
          "protocols=" + ofctl(),
          "fail_mode=secure",
          "other-config:datapath-id=00000000000000f7",
          "--",
          "add-port",
          BRIDGE,
          "vof1",
          "--",
          "set",
          "interface",
          "vof1",
          "type=internal",
          "--",
          "set-controller",
          BRIDGE,
          "tcp:127.0.0.1:" + port);
      RecordingListener.Event connected = listener.next();
      channel = connected.channel();
      check("version", channel.version(), version);
      check("dpid", channel.dpid(), new DatapathId(0xf7));
      check(
          "ports",
          ((List<?>) connected.detail()).stream().map(p -> ((Port) p).name()).toList(),
          List.of("vof1"));
      if (version != OpenFlowVersion.OF_1_0) {
        roles();
        groupAndMeter();
      }
      if (version == OpenFlowVersion.OF_1_3) {
        bundles();
      }
      rules();
      errors();
      packets();
      statistics();
      removal();
      portStatus();
    }
    check("end", listener.next().what(), "disconnected");
  }

  private void roles() throws Exception {
    check("no role yet", get(channel.requestRole(Role.NO_CHANGE, 0)).generation(), -1L);
    check("master", get(channel.requestRole(Role.MASTER, 10)), new RoleReply(Role.MASTER, 10));
    try {
      get(channel.requestRole(Role.MASTER, 9));
      throw new AssertionError("an old generation was accepted");
    } catch (ExecutionException e) {
      SwitchError error = ((SwitchRefusedException) e.getCause()).error();
      check("stale", error.kind(), Kind.STALE_GENERATION);
    }
    check("slave", get(channel.requestRole(Role.SLAVE, 11)), new RoleReply(Role.SLAVE, 11));
    Map<Integer, SwitchError> errors =
        get(channel.sendAndConfirm(List.of(SwitchMessage.DeleteByCookie.ALL)));
    check("slaves cannot write", errors.get(0).kind(), Kind.IS_SLAVE);
    get(channel.requestRole(Role.MASTER, 12));
  }

  private void groupAndMeter() throws Exception {
    Group group =
        new Group(
            channel.dpid(),
            1,
            Group.Type.SELECT,
            List.of(
                new Group.Bucket(1, PortNumbers.ANY, List.of(new Action.Output(1))),
                new Group.Bucket(
                    2, PortNumbers.ANY, List.of(new Action.PopVlan(), new Action.Output(2)))),
            "");
    Meter meter = new Meter(channel.dpid(), 1, Meter.Unit.KBPS, 1000, 100, "");
    confirm(
        new SwitchMessage.GroupMod(SwitchMessage.Command.ADD, group),
        new SwitchMessage.MeterMod(SwitchMessage.Command.ADD, meter));
    confirm(
        new SwitchMessage.GroupMod(SwitchMessage.Command.MODIFY, group),
        new SwitchMessage.MeterMod(SwitchMessage.Command.MODIFY, meter));
    check("groups", Lists.transform(get(channel.groupStatistics()), EntryCounters::id), List.of(1));
    check("meters", Lists.transform(get(channel.meterStatistics()), EntryCounters::id), List.of(1));
    String shown = ovs("ovs-ofctl", "-O", ofctl(), "dump-meters", BRIDGE);
    check(
        "meter flags in " + shown,
        shown.contains("kbps burst stats") && shown.contains("rate=1000"),
        true);
  }

  private void bundles() throws Exception {
    await().until(() -> channel.eventLoop().submit(channel::hasBundles).get());
    FlowRule first = FlowRule.on(channel.dpid()).table(0).priority(1).output(1).build();
    FlowRule second = FlowRule.on(channel.dpid()).table(0).priority(2).output(1).build();
    FlowRule bad = FlowRule.on(channel.dpid()).table(0).priority(3).output(0xffffff05).build();

    check(
        "errors of a bundle",
        get(channel.sendBundle(List.of(add(first, false), add(second, false)))),
        Map.of());
    check("rules of a bundle", readRules(), Set.of(first.withoutOwner(), second.withoutOwner()));
    check(
        "a bundle with a bad rule succeeds",
        get(channel.sendBundle(List.of(add(first, false), add(bad, false)))).isEmpty(),
        false);
  }

  private void rules() throws Exception {
    List<FlowRule> rules =
        version == OpenFlowVersion.OF_1_0
            ? SampleRules.ofVersion10(channel.dpid())
            : SampleRules.ofVersion13(channel.dpid()).stream()
                .filter(rule -> !SampleRules.hasLargePort(rule))
                .toList();
    confirm(SwitchMessage.DeleteByCookie.ALL);
    confirm(
        rules.stream()
            .map(rule -> new FlowMod(FlowMod.Command.ADD, rule, false))
            .toArray(SwitchMessage[]::new));
    Set<FlowRule> expected = rules.stream().map(FlowRule::withoutOwner).collect(Collectors.toSet());
    ovs("ovs-ofctl", "-O", ofctl(), "add-flow", BRIDGE, "priority=9999,actions=note:07");
    if (version != OpenFlowVersion.OF_1_0) {
      // In version 1.0, Open vSwitch itself reports this one as a rule without conditions.
      ovs("ovs-ofctl", "-O", ofctl(), "add-flow", BRIDGE, "priority=9998,pkt_mark=5,actions=drop");
    }
    check("rules", readRules(), expected);
    check(
        "parts left out of a rule with an extension",
        get(channel.flowStatistics()).stream()
            .filter(flow -> flow.rule().priority() == 9999)
            .map(FlowCounters::unknownActions)
            .toList(),
        List.of(
            List.of(
                version == OpenFlowVersion.OF_1_0
                    ? "experimenter action"
                    : "action 8 of Open vSwitch")));
    confirm(
        rules.stream()
            .map(rule -> new FlowMod(FlowMod.Command.DELETE, rule, false))
            .toArray(SwitchMessage[]::new));
    check("rules after removal", readRules(), Set.of());
    confirm(SwitchMessage.DeleteByCookie.ALL);
    check(
        "flows shown after clearing",
        ovs("ovs-ofctl", "-O", ofctl(), "dump-flows", BRIDGE).contains("actions"),
        false);
    List<SwitchMessage> many = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      many.add(
          new FlowMod(
              FlowMod.Command.ADD,
              FlowRule.on(channel.dpid()).table(0).priority(i).output(1).build(),
              false));
    }
    confirm(many.toArray(SwitchMessage[]::new));
    check("many rules, in parts", readRules().size(), 2_000);
    confirm(SwitchMessage.DeleteByCookie.ALL);
  }

  private Set<FlowRule> readRules() throws Exception {
    return get(channel.flowStatistics()).stream()
        .filter(FlowCounters::isFullyDecoded)
        .map(FlowCounters::rule)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private void errors() throws Exception {
    FlowRule good = FlowRule.on(channel.dpid()).table(0).build();
    FlowRule bad = FlowRule.on(channel.dpid()).table(0).priority(7).output(0xffffff05).build();
    Map<Integer, SwitchError> errors =
        get(channel.sendAndConfirm(List.of(add(good, false), add(bad, false), add(good, false))));
    check("positions of errors", errors.keySet(), Set.of(1));
    check("text of the error", errors.get(1).text(), "OFPET_BAD_ACTION/OFPBAC_BAD_OUT_PORT");
  }

  private void packets() throws Exception {
    FlowRule miss =
        FlowRule.on(channel.dpid()).table(0).priority(0).output(PortNumbers.CONTROLLER).build();
    confirm(SwitchMessage.DeleteByCookie.ALL, add(miss, false));
    byte[] frame = new byte[60];
    frame[12] = 0x12;
    channel.send(
        new SwitchMessage.PacketOut(
            PacketIn.NO_BUFFER, 1, List.of(new Action.Output(PortNumbers.TABLE)), frame));
    PacketIn packet = awaitPacket(frame);
    check("port", packet.inPort(), 1);
    ovs(
        "ovs-ofctl",
        "-O",
        ofctl(),
        "add-flow",
        BRIDGE,
        "priority=9,actions=load:5->NXM_NX_REG0[],controller(max_len=65535)");
    frame[20] = 1;
    channel.send(
        new SwitchMessage.PacketOut(
            PacketIn.NO_BUFFER, 1, List.of(new Action.Output(PortNumbers.TABLE)), frame));
    check("port, behind a register", awaitPacket(frame).inPort(), 1);
  }

  private PacketIn awaitPacket(byte[] frame) {
    org.awaitility.Awaitility.await()
        .until(() ->
            listener.packets.stream().anyMatch(p -> java.util.Arrays.equals(p.data(), frame)));
    return listener.packets.stream()
        .filter(p -> java.util.Arrays.equals(p.data(), frame))
        .findFirst()
        .orElseThrow();
  }

  private void statistics() throws Exception {
    check(
        "port statistics",
        get(channel.portStatistics()).stream().map(PortCounters::port).toList(),
        List.of(1));
  }

  private void removal() throws Exception {
    FlowRule rule = FlowRule.on(channel.dpid()).table(0).priority(77).cookie(5).build();
    confirm(add(rule, true));
    ovs("ovs-ofctl", "-O", ofctl(), "del-flows", BRIDGE);
    RecordingListener.Event event;
    do { // The state of a new port may settle late.
      event = listener.next();
    } while (event.what().equals("portChanged"));
    FlowRemoved removed = (FlowRemoved) event.detail();
    check("removed", removed.key(), rule.key());
    check("reason", removed.reason(), FlowRemoved.Reason.DELETE);
  }

  private void portStatus() throws Exception {
    for (String state : List.of("up", "down")) {
      ovs("ovs-ofctl", "-O", ofctl(), "mod-port", BRIDGE, "vof1", state);
      RecordingListener.Event changed;
      do {
        changed = listener.next();
        check("port event", changed.what(), "portChanged");
      } while (((Port) changed.detail()).up() != state.equals("up"));
    }
    ovs("ovs-vsctl", "del-port", BRIDGE, "vof1");
    RecordingListener.Event event;
    do {
      event = listener.next();
    } while (!event.what().equals("portRemoved"));
    check("removed port", event.detail(), 1);
  }

  private String ofctl() {
    return "OpenFlow" + version.toString().replace(".", "");
  }

  private static FlowMod add(FlowRule rule, boolean notifyRemoval) {
    return new FlowMod(FlowMod.Command.ADD, rule, notifyRemoval);
  }

  private void confirm(SwitchMessage... messages) throws Exception {
    Map<Integer, SwitchError> errors = get(channel.sendAndConfirm(List.of(messages)));
    errors.forEach((at, error) -> System.err.println(messages[at] + ": " + error));
    check("errors", errors, Map.of());
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return resultOf(future);
  }

  private static void check(String what, Object actual, Object expected) {
    if (actual instanceof Set<?> a && expected instanceof Set<?> e && !a.equals(e)) {
      Set<Object> missing = new HashSet<>(e);
      missing.removeAll(a);
      Set<Object> surplus = new HashSet<>(a);
      surplus.removeAll(e);
      throw new AssertionError(what + ": missing " + missing + "\n surplus " + surplus);
    }
    if (!actual.equals(expected)) {
      throw new AssertionError(what + ": expected " + expected + ", got " + actual);
    }
  }

  private static String ovs(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (!process.waitFor(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS) || process.exitValue() != 0) {
      throw new AssertionError(String.join(" ", command) + ": " + output);
    }
    return output;
  }
}
