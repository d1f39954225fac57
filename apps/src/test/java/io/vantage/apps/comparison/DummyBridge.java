package io.vantage.apps.comparison;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.Timeouts;
import io.vantage.datapath.Datapath;
import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.model.text.ActionText;
import io.vantage.model.text.RuleText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The bridge of a private Open vSwitch with the dummy datapath, whose ports record what they send.
 * The last port stands in for the controller.
 */
final class DummyBridge implements AutoCloseable {
  private static final int PCAP_HEADER_BYTES = 24;

  private final Path directory;
  private final int controllerPort;
  private final List<Process> daemons = new ArrayList<>();

  DummyBridge(Path directory, int controllerPort) {
    this.directory = directory;
    this.controllerPort = controllerPort;
  }

  /** Starts the daemons, and gives the bridge the meters, groups and rules of a datapath. */
  void startAsCopyOf(Datapath model) throws Exception {
    run("ovsdb-tool create");
    daemons.add(start("ovsdb-server --pidfile --remote=punix:db.sock"));
    await().atMost(Timeouts.TIMEOUT).until(() -> Files.exists(directory.resolve("db.sock")));
    run("ovs-vsctl --no-wait --retry init -- set Open_vSwitch . other_config:vlan-limit=2");
    daemons.add(start("ovs-vswitchd --pidfile --enable-dummy --disable-system"));
    StringBuilder add =
        new StringBuilder(
            "ovs-vsctl add-br s -- set bridge s datapath_type=dummy fail_mode=secure");
    for (int port = 1; port <= controllerPort; port++) {
      add.append(
          " -- add-port s p%1$d -- set interface p%1$d type=dummy ofport_request=%1$d options:tx_pcap=%2$s"
              .formatted(port, recording(port)));
    }
    run(add.toString());
    for (Meter meter : model.meters().values()) {
      run("ovs-ofctl -O OpenFlow13 add-meter s " + text(meter));
    }
    ofctl("add-groups", model.groups().values().stream().map(DummyBridge::text));
    ofctl("add-flows", model.rules().stream().map(RuleText::text));
  }

  private static String text(Meter meter) {
    return "meter=%d,%s,band=type=drop,rate=%d"
        .formatted(meter.id(), meter.unit() == Meter.Unit.KBPS ? "kbps" : "pktps", meter.rate());
  }

  private static String text(Group group) {
    return "group_id=%s,type=%s"
            .formatted(
                Integer.toUnsignedString(group.id()),
                List.of("all", "select", "indirect", "ff").get(group.type().ordinal()))
        + group.buckets().stream().map(DummyBridge::text).collect(joining());
  }

  private static String text(Group.Bucket bucket) {
    return ",bucket="
        + (bucket.watchPort() == PortNumbers.ANY ? "" : "watch_port:" + bucket.watchPort() + ",")
        + "actions="
        + ActionText.text(bucket.actions());
  }

  /** Passes frames through the tables, one after the other. */
  void receive(List<FrameAtPort> frames) throws Exception {
    ofctl(
        "bundle",
        frames.stream()
            .map(each ->
                "packet-out in_port=%d packet=%s actions=table"
                    .formatted(each.port(), each.hex())));
  }

  /** Returns the frames that a port has sent, in order. */
  List<FrameAtPort> sent(int port) throws IOException {
    ByteBuffer file =
        ByteBuffer.wrap(Files.readAllBytes(recording(port))).order(ByteOrder.nativeOrder());
    List<FrameAtPort> frames = new ArrayList<>();
    for (file.position(PCAP_HEADER_BYTES); file.hasRemaining(); ) {
      var _ = file.getLong();
      byte[] frame = new byte[file.getInt()];
      var _ = file.getInt();
      file.get(frame);
      frames.add(new FrameAtPort(port, HexFormat.of().formatHex(frame)));
    }
    return frames;
  }

  private Path recording(int port) {
    return directory.resolve(port + ".pcap");
  }

  private void ofctl(String command, Stream<String> lines) throws Exception {
    Files.write(
        directory.resolve("input"),
        lines.map(line -> line.replace("output:controller", "output:" + controllerPort)).toList());
    run("ovs-ofctl --no-names -O OpenFlow14 " + command + " s input");
  }

  private void run(String command) throws Exception {
    Process process = start(command);
    boolean hasEnded = process.waitFor(Timeouts.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    process.destroyForcibly();
    assertThat(hasEnded && process.exitValue() == 0)
        .as("success of %s:%n%s", command, Files.readString(log(command)))
        .isTrue();
  }

  private Process start(String command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command.split(" "))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log(command).toFile());
    Stream.of("OVS_RUNDIR", "OVS_DBDIR", "OVS_LOGDIR")
        .forEach(name -> builder.environment().put(name, directory.toString()));
    return builder.start();
  }

  private Path log(String command) {
    return directory.resolve(command.substring(0, command.indexOf(' ')) + ".out");
  }

  @Override
  public void close() {
    daemons.forEach(daemon -> daemon.destroyForcibly().onExit().join());
  }
}
