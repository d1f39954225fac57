package io.vantage.testbed.emulation;

import static io.vantage.Timeouts.TIMEOUT_MILLIS;

import io.vantage.model.Port;
import io.vantage.model.SwitchDescription;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowRule;
import io.vantage.openflow.connection.OpenFlowServer;
import io.vantage.openflow.connection.OpenFlowSettings;
import io.vantage.openflow.connection.OpenFlowSettings.Timeouts;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Vantage's own OpenFlow server, and a listener that records what switches send. */
final class TestController implements SwitchListener, AutoCloseable {

  private final OpenFlowServer server;
  private final InetSocketAddress address;
  private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

  TestController() throws Exception {
    InetAddress here = InetAddress.getLoopbackAddress();
    Duration longTimeout = Duration.ofMinutes(2);
    server =
        new OpenFlowServer(
            new OpenFlowSettings(
                new InetSocketAddress(here, 0),
                new Timeouts(longTimeout, longTimeout, longTimeout, longTimeout),
                10_000,
                4 << 20,
                2,
                Optional.empty()),
            this);
    address = server.start();
  }

  List<InetSocketAddress> addresses() {
    return List.of(address);
  }

  /**
   * Returns the next event of this kind from a switch: a {@link SwitchChannel} when it has
   * connected, a {@link PacketIn}, {@link Port}, {@link FlowRemoved}, or a {@link String} when it
   * has gone. Forgets what came before.
   */
  <T> T next(Class<T> kind) throws InterruptedException {
    while (true) {
      Object next = received.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      if (next == null) {
        throw new AssertionError("no " + kind.getSimpleName());
      } else if (kind.isInstance(next)) {
        return kind.cast(next);
      }
    }
  }

  /** Adds rules to a switch; the next that comes from it knows them. */
  static void install(SwitchChannel channel, FlowRule... rules) throws Exception {
    List<SwitchMessage> messages =
        List.<FlowRule>of(rules).stream()
            .map(rule -> (SwitchMessage) new FlowMod(FlowMod.Command.ADD, rule, true))
            .toList();
    var errors = channel.sendAndConfirm(messages).get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    if (!errors.isEmpty()) {
      throw new AssertionError(errors);
    }
  }

  @Override
  public void connected(
      SwitchChannel channel, SwitchDescription description, int tables, List<Port> ports) {
    received.add(channel);
  }

  @Override
  public void packetIn(SwitchChannel channel, PacketIn packet) {
    received.add(packet);
  }

  @Override
  public void portChanged(SwitchChannel channel, Port port) {
    received.add(port);
  }

  @Override
  public void portRemoved(SwitchChannel channel, int number) {}

  @Override
  public void flowRemoved(SwitchChannel channel, FlowRemoved removed) {
    received.add(removed);
  }

  @Override
  public void disconnected(SwitchChannel channel, String reason) {
    received.add(reason);
  }

  @Override
  public void close() {
    server.close();
  }
}
