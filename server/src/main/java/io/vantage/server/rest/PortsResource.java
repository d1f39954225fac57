package io.vantage.server.rest;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;
import io.vantage.server.switches.PortQueue;
import io.vantage.server.switches.Queues;
import java.util.List;
import java.util.Optional;

@Description("The states and queues of ports, which the switches keep themselves.")
record PortsResource(ApiContext backend) {
  private static final String ONE = "switches/{dpid}/ports/{port}";

  /** End of the path that waits for a switch although it only reads. */
  private static final String OVSDB =
      "Needs the database of Open vSwitch; the error says how to reach it.";

  /** Limits of Open vSwitch's linux-htb, whose rates are 32 bits of bytes per second. */
  private static final int MAX_QUEUE = 0xefff;

  private static final long MAX_KBPS = 34_000_000;

  @Description("The rates of a queue, in kbit/s.")
  @Sent(
      answer = QueueAnswer.class,
      examples = "{\"minKbps\": 2000, \"maxKbps\": 5000, \"portKbps\": 10000}")
  record QueueSent(
      @Description("What the queue gets although the port is congested.")
          @Bounds(min = 1, max = MAX_KBPS)
          Optional<Long> minKbps,
      @Description("What the queue never exceeds.") @Bounds(min = 1, max = MAX_KBPS)
          Optional<Long> maxKbps,
      @Description(
              "What all queues of the port share; by default as before, at first the port's speed.")
          @Bounds(min = 1, max = MAX_KBPS)
          Optional<Long> portKbps) {
    PortQueue at(int port, int id) {
      return new PortQueue(port, id, minKbps.orElse(0L), maxKbps.orElse(0L), portKbps.orElse(0L));
    }
  }

  @Description("An output queue of a port.")
  record QueueAnswer(
      DatapathId dpid,
      Json.PortNumber port,
      @Description("Queue ID, for the action set_queue; other packets take queue 0.") int id,
      @JsonUnwrapped QueueSent rates) {
    static QueueAnswer of(DatapathId dpid, PortQueue queue) {
      QueueSent rates =
          new QueueSent(set(queue.minKbps()), set(queue.maxKbps()), set(queue.portKbps()));
      return new QueueAnswer(dpid, new Json.PortNumber(queue.port()), queue.id(), rates);
    }

    private static Optional<Long> set(long kbps) {
      return Optional.of(kbps).filter(rate -> rate > 0);
    }
  }

  @Description("A queue that the switch has changed.")
  private record QueueChangeAnswer(
      DatapathId dpid,
      Json.PortNumber port,
      @Description("Queue ID.") int id,
      @Description(Json.WARNINGS) List<String> warnings) {}

  @Description("Whether a port is switched on.")
  @Sent(examples = "{\"enabled\": false}")
  private record PortStateSent(@Description("False switches the port off.") boolean enabled) {}

  @Description("What the switch has confirmed.")
  private record PortStateAnswer(
      DatapathId dpid,
      Json.PortNumber port,
      @Description("Whether the port is switched on.") boolean enabled) {}

  @Route(
      value = "PUT " + ONE + "/state",
      notes =
          "Answers when the switch has confirmed. The cluster does not store the state: a switch"
              + " that restarts may switch the port on again.")
  @Description("Switches a port on or off")
  PortStateAnswer setStateOfPort(DatapathId dpid, Json.PortNumber port, PortStateSent body) {
    ApiContext.confirmed(backend.switches().enable(find(dpid, port), body.enabled));
    return new PortStateAnswer(dpid, port, body.enabled);
  }

  @Route(value = "GET switches/{dpid}/queues", waits = true, notes = OVSDB, refusals = 409)
  @Description("Lists the queues of a switch")
  List<QueueAnswer> listQueues(DatapathId dpid) {
    return backend.view().topology().portsOf(dpid).stream()
        .limit(1)
        .flatMap(any -> ApiContext.confirmed(backend.queues().list(any)).all().stream())
        .map(queue -> QueueAnswer.of(dpid, queue))
        .toList();
  }

  @Route(value = "PUT " + ONE + "/queues/{queue}", notes = OVSDB)
  @Description("Adds or replaces a queue")
  QueueChangeAnswer putQueue(
      DatapathId dpid,
      Json.PortNumber port,
      @Description("Queue ID.") @Bounds(max = MAX_QUEUE) int queue,
      QueueSent body) {
    if (body.minKbps.orElse(0L) > body.maxKbps.orElse(MAX_KBPS)) {
      throw Problem.badRequest("minKbps", "must not exceed maxKbps");
    } else if (body.minKbps.orElse(0L) > body.portKbps.orElse(MAX_KBPS)) {
      throw Problem.badRequest("minKbps", "must not exceed portKbps");
    }
    Queues.QueuesFound found =
        ApiContext.confirmed(backend.queues().put(find(dpid, port), body.at(port.number(), queue)));
    String useless =
        "this switch has the userspace datapath, which puts all packets into queue 0; load the kernel module of Open vSwitch, limit the whole port with queue 0, or some traffic with a meter";
    return new QueueChangeAnswer(
        dpid, port, queue, found.inUserspace() && queue != 0 ? List.of(useless) : List.of());
  }

  @Route(value = "DELETE " + ONE + "/queues/{queue}", notes = OVSDB)
  @Description("Deletes a queue")
  QueueChangeAnswer removeQueue(
      DatapathId dpid,
      Json.PortNumber port,
      @Description("Queue ID.") @Bounds(max = MAX_QUEUE) int queue) {
    List<PortQueue> before =
        ApiContext.confirmed(backend.queues().remove(find(dpid, port), queue)).all();
    Problem.find(
        "port " + new ConnectPoint(dpid, port.number()) + " has no queue",
        Integer.toString(queue),
        before.stream().filter(each -> each.port() == port.number()).toList(),
        each -> Integer.toString(each.id()));
    return new QueueChangeAnswer(dpid, port, queue, List.of());
  }

  private Port find(DatapathId dpid, Json.PortNumber port) {
    return Problem.find(
        "switch " + dpid + " has no port",
        PortNumbers.text(port.number()),
        backend.view().topology().portsOf(dpid),
        each -> PortNumbers.text(each.number()));
  }
}
