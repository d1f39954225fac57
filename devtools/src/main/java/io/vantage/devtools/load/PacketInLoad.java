package io.vantage.devtools.load;

import com.google.common.primitives.Ints;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Runs the packet-in benchmark on the calling thread. */
final class PacketInLoad {
  private static final long LOST_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final double HANDSHAKE_SECONDS = 10;
  private static final long MAX_WAIT_MILLIS = 1;
  private static final long PAGE_BYTES = 4_096;

  private final LoadOptions options;
  private final LoadReport report;
  private final List<LoadSwitch> switches = new ArrayList<>();

  PacketInLoad(LoadOptions options) {
    this.options = options;
    this.report = new LoadReport(options.floods());
  }

  /**
   * Connects, warms up, measures and disconnects. It waits up to ten seconds for the handshakes.
   *
   * @throws IOException if the controller cannot be reached
   */
  LoadReport run() throws IOException {
    try (Selector selector = Selector.open()) {
      connect(selector);
      loop(selector, HANDSHAKE_SECONDS, false);
      if (!allReady() && report.failure.isEmpty()) {
        report.failure =
            Optional.of("the controller did not request the features of every switch within 10 s");
      }
      loop(selector, options.warmUp / 2, true);
      // Announce again, because a controller may forget hosts from before it became master.
      switches.forEach(each -> each.announced = 0);
      loop(selector, options.warmUp / 2, true);
      report.reset();
      switches.subList(0, options.stalled).forEach(each -> each.stopReading(selector));
      Optional<Duration> before = cpuTime();
      long start = System.nanoTime();
      loop(selector, options.seconds, true);
      report.seconds = (System.nanoTime() - start) / 1e9;
      report.cpuTime = cpuTime().flatMap(after -> before.map(after::minus));
      report.residentMegabytes = options.pid.flatMap(PacketInLoad::residentMegabytes);
      return report;
    } finally {
      for (LoadSwitch each : switches) {
        each.channel.close();
      }
    }
  }

  private void connect(Selector selector) throws IOException {
    Random random = new Random(options.seed);
    InetSocketAddress target = options.address();
    for (int i = 0; i < options.switches; i++) {
      SocketChannel channel = SocketChannel.open(target);
      int[] order = IntStream.range(0, options.hosts).toArray();
      Collections.shuffle(Ints.asList(order), random);
      LoadSwitch added = new LoadSwitch(options, i, channel, order, report);
      switches.add(added);
      channel.register(selector, SelectionKey.OP_READ, added);
    }
  }

  private boolean allReady() {
    return switches.stream().allMatch(each -> each.ready);
  }

  /**
   * Serves the connections for the given time, or until one of them fails.
   *
   * @param sendPacketIns whether to send packet-ins. If false, the method returns as soon as all
   *     switches are ready.
   */
  private void loop(Selector selector, double seconds, boolean sendPacketIns) throws IOException {
    long start = System.nanoTime();
    long lastSweep = start;
    while (System.nanoTime() - start < seconds * 1e9
        && report.failure.isEmpty()
        && (sendPacketIns || !allReady())) {
      // Read the clock before polling, so that a pause of this thread does not count as loss.
      long now = System.nanoTime();
      poll(selector, sendPacketIns);
      if (now - lastSweep > LOST_AFTER_NANOS) {
        switches.forEach(s -> s.expire(now, LOST_AFTER_NANOS));
        lastSweep = now;
      }
    }
  }

  private void poll(Selector selector, boolean sendPacketIns) throws IOException {
    long now = System.nanoTime();
    for (LoadSwitch each : switches) {
      if (sendPacketIns) {
        each.fill(now);
      }
      attempt(each, each::write);
    }
    selector.select(MAX_WAIT_MILLIS);
    long arrived = System.nanoTime();
    for (SelectionKey key : selector.selectedKeys()) {
      LoadSwitch each = (LoadSwitch) key.attachment();
      attempt(each, () -> each.read(arrived));
    }
    selector.selectedKeys().clear();
  }

  private interface Step {
    void run() throws IOException;
  }

  private void attempt(LoadSwitch each, Step step) {
    try {
      step.run();
    } catch (IOException e) {
      report.failure =
          Optional.of("connection of switch " + each.dpid.value() + ": " + e.getMessage());
    }
  }

  /** Returns the CPU time that the measured process has used since its start. */
  private Optional<Duration> cpuTime() {
    return options.pid.flatMap(ProcessHandle::of).flatMap(each -> each.info().totalCpuDuration());
  }

  /** Returns the resident memory of a process, or empty if there is no {@code /proc}. */
  private static Optional<Double> residentMegabytes(long pid) {
    try {
      String[] pages = Files.readString(Path.of("/proc/" + pid + "/statm")).split(" ", -1);
      return Optional.of(PAGE_BYTES * Long.parseLong(pages[1]) / 1e6);
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
