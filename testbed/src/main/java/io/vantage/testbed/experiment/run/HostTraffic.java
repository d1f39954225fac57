package io.vantage.testbed.experiment.run;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.vantage.apps.reactive.HostPair;
import io.vantage.datapath.Datapath;
import io.vantage.datapath.Frame;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.FlowRule;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.experiment.plan.RequestLoad;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.TopologySpec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * Plays the hosts that send the requests of an experiment as packets, and notices the answers. Each
 * switch with hosts has a port for senders and a port for receivers. Thread-safe.
 */
final class HostTraffic {
  /**
   * An Ethertype for experiments (IEEE 802, section 9.2). The payload is the number of the request.
   */
  private static final int ETHERTYPE = 0x88b5;

  private static final int PAYLOAD_INDEX = 14;
  private static final int NO_REQUEST = -1;

  /**
   * Each flow needs a new pair of hosts. With several receivers, fewer senders have to be learned.
   */
  private static final int RECEIVERS = 8;

  private static final long SENDER_PREFIX = 0x0a00_0000_0000L;
  private static final long RECEIVER_PREFIX = 0x0e00_0000_0000L;

  private final Schedule schedule;
  private final Sites sites;
  private final RequestLoad.Kind kind;
  private final IntConsumer answered;
  private final List<HostPair> pairs = new ArrayList<>();
  private final Map<HostPair, Integer> flows = new HashMap<>();

  /** The port of the senders at each site with hosts. The receivers are at the next port. */
  private final Map<Integer, Integer> senderPorts;

  /**
   * Prepares the packets.
   *
   * @param answered receives the number of each answered request, possibly more than once
   */
  HostTraffic(Schedule schedule, IntConsumer answered) {
    this.schedule = schedule;
    this.sites = schedule.experiment().sites();
    this.kind = schedule.experiment().load().kind();
    this.answered = answered;
    this.senderPorts = senderPorts(sites);
    int[] flowsBySite = new int[sites.size()];
    for (Schedule.Request request : schedule.requests()) {
      int site = request.source();
      int flow = kind.startsFlows() ? flowsBySite[site]++ : 0;
      HostPair pair =
          new HostPair(
              address(SENDER_PREFIX, site, flow / RECEIVERS),
              address(RECEIVER_PREFIX, request.destination(), flow % RECEIVERS),
              0);
      flows.put(pair, pairs.size());
      pairs.add(pair);
    }
  }

  private static MacAddress address(long prefix, int site, int number) {
    return new MacAddress(prefix | (long) site << 24 | number);
  }

  private static Map<Integer, Integer> senderPorts(Sites sites) {
    TopologySpec topology = sites.topology();
    return Maps.toMap(
        Ints.asList(sites.withHosts()),
        site ->
            1
                + EmulatedNetwork.portsOf(topology.switches().get(site), topology).stream()
                    .mapToInt(Port::number)
                    .max()
                    .orElse(0));
  }

  /** Returns the topology with the ports that this class needs, instead of the usual hosts. */
  static TopologySpec topology(Sites sites) {
    List<TopologySpec.HostNode> hosts = new ArrayList<>();
    senderPorts(sites)
        .forEach((site, port) -> {
          for (int each : List.of(port, port + 1)) {
            hosts.add(
                new TopologySpec.HostNode(
                    "h" + (hosts.size() + 1),
                    hosts.size() + 1,
                    hosts.size() + 1,
                    new TopologySpec.End(sites.dpid(site), each)));
          }
        });
    return new TopologySpec(
        sites.name(), sites.topology().switches(), sites.topology().links(), hosts, List.of());
  }

  /**
   * Lets receivers send a frame, so that the controller knows them. The frame goes to the first
   * receiver of the same switch, so it is flooded only if that one is unknown.
   *
   * @param all whether all receivers send, or only the first of each switch
   */
  void announce(Testbed testbed, boolean all) {
    senderPorts.forEach((site, port) -> {
      for (int number = 0; number < (all && kind.startsFlows() ? RECEIVERS : 1); number++) {
        byte[] frame =
            frame(
                new HostPair(
                    address(RECEIVER_PREFIX, site, number), address(RECEIVER_PREFIX, site, 0), 0),
                NO_REQUEST);
        testbed.atSwitch(sites.dpid(site), datapath -> datapath.receive(port + 1, Frame.of(frame)));
      }
      if (all && kind == RequestLoad.Kind.REPAIRS) {
        // The packets of an unknown sender would go to the controller.
        byte[] frame =
            frame(
                new HostPair(address(SENDER_PREFIX, site, 0), address(RECEIVER_PREFIX, site, 0), 0),
                NO_REQUEST);
        testbed.atSwitch(sites.dpid(site), datapath -> datapath.receive(port, Frame.of(frame)));
      }
    });
  }

  void send(Testbed testbed, int request) {
    int site = schedule.requests().get(request).source();
    int port = senderPorts.get(site);
    byte[] frame = frame(pairs.get(request), request);
    testbed.atSwitch(
        sites.dpid(site),
        kind != RequestLoad.Kind.PACKET_INS
            ? datapath -> datapath.receive(port, Frame.of(frame))
            : datapath -> datapath.miss(port, frame));
  }

  private static byte[] frame(HostPair pair, int request) {
    return Frames.ethernet(pair.dst(), pair.src(), 0, ETHERTYPE, Ints.toByteArray(request));
  }

  /** Returns whether a frame is one of the requests. */
  static boolean isRequest(byte[] frame) {
    ByteBuffer bytes = ByteBuffer.wrap(frame);
    return Short.toUnsignedInt(bytes.getShort(PAYLOAD_INDEX - 2)) == ETHERTYPE
        && bytes.getInt(PAYLOAD_INDEX) != NO_REQUEST;
  }

  /** Returns the observer that notices the answers at the switch of a site. */
  Datapath.Observer observerAt(int site) {
    return new Datapath.Observer() {
      @Override
      public void transmitted(byte[] frame) {
        if (kind != RequestLoad.Kind.FLOWS && isRequest(frame)) {
          int request = ByteBuffer.wrap(frame).getInt(PAYLOAD_INDEX);
          if (schedule.requests().get(request).destination() == site) {
            answered.accept(request);
          }
        }
      }

      @Override
      public void ruleAdded(FlowRule rule) {
        if (kind == RequestLoad.Kind.FLOWS) {
          HostPair.of(rule).map(flows::get).ifPresent(answered::accept);
        }
      }
    };
  }
}
