package io.vantage.server.rest;

import static io.vantage.model.InvalidFieldException.checkField;

import com.google.common.collect.Lists;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.server.admin.Await;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.PortApi;
import io.vantage.server.switches.PortQueue;
import io.vantage.server.switches.Queues;
import io.vantage.server.switches.SwitchRequests;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Serves the operations on ports and their queues. */
record PortResource(ReplicatedState state, SwitchRequests requests, Queues queues)
    implements PortApi {
  private static final String ONLY_QUEUE_0 =
      "this switch has the userspace datapath, which puts all packets into queue 0. Load the kernel"
          + " module of Open vSwitch, limit the whole port with queue 0, or limit some traffic with a meter";

  @Override
  public List<PortResponse> listPorts(Optional<DatapathId> dpid) {
    Collection<Port> ports =
        dpid.isPresent() ? state.topology().portsOf(dpid.get()) : state.topology().ports().values();
    return Lists.transform(List.copyOf(ports), PortResponse::of);
  }

  @Override
  public PortStateResponse setStateOfPort(
      DatapathId dpid, PortNumber port, PortStateRequest request) {
    Await.switchReply(requests.enable(find(dpid, port), request.enabled()));
    return new PortStateResponse(dpid, port, request.enabled());
  }

  @Override
  public List<QueueResponse> listQueues(DatapathId dpid) {
    return state.topology().portsOf(dpid).stream()
        .limit(1)
        .flatMap(anyPort -> Await.switchReply(queues.list(anyPort)).all().stream())
        .map(queue ->
            new QueueResponse(dpid, new PortNumber(queue.port()), queue.id(), ratesOf(queue)))
        .toList();
  }

  private static QueueRates ratesOf(PortQueue queue) {
    return new QueueRates(ifSet(queue.minKbps()), ifSet(queue.maxKbps()), ifSet(queue.portKbps()));
  }

  private static Optional<Long> ifSet(long kbps) {
    return Optional.of(kbps).filter(rate -> rate > 0);
  }

  @Override
  public QueueChangeResponse putQueue(DatapathId dpid, PortNumber port, int id, QueueRates rates) {
    long min = rates.minKbps().orElse(0L);
    checkField(min <= rates.maxKbps().orElse(MAX_KBPS), "minKbps", "must not exceed maxKbps");
    checkField(min <= rates.portKbps().orElse(MAX_KBPS), "minKbps", "must not exceed portKbps");
    PortQueue queue =
        new PortQueue(
            port.number(), id, min, rates.maxKbps().orElse(0L), rates.portKbps().orElse(0L));
    boolean inUserspace = Await.switchReply(queues.put(find(dpid, port), queue)).inUserspace();
    return new QueueChangeResponse(
        dpid, port, id, inUserspace && id != 0 ? List.of(ONLY_QUEUE_0) : List.of());
  }

  @Override
  public QueueChangeResponse removeQueue(DatapathId dpid, PortNumber port, int id) {
    List<Integer> existing =
        Await.switchReply(queues.remove(find(dpid, port), id)).all().stream()
            .filter(queue -> queue.port() == port.number())
            .map(PortQueue::id)
            .toList();
    if (!existing.contains(id)) {
      throw ApiException.notFound("port " + dpid + "/" + port + " has no queue", id, existing);
    }
    return new QueueChangeResponse(dpid, port, id, List.of());
  }

  private Port find(DatapathId dpid, PortNumber port) {
    return ApiException.find(
        "switch " + dpid + " has no port",
        port.toString(),
        state.topology().portsOf(dpid),
        each -> PortNumbers.text(each.number()));
  }
}
