package io.vantage.server.rest;

import static io.vantage.model.InvalidFieldException.checkField;

import com.google.common.collect.Lists;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.server.admin.Await;
import io.vantage.server.admin.PortSettings;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.PortApi;
import io.vantage.server.switches.PortQueue;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Serves the operations on ports and their queues. */
record PortResource(ReplicatedState state, PortSettings settings) implements PortApi {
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
  public PortStateResponse setStateOfPort(DatapathId dpid, String port, PortStateRequest request) {
    PortSettings.Target target = settings.find(dpid, port);
    if (request.enabled()) {
      settings.enable(target);
    } else {
      settings.disable(target);
    }
    return new PortStateResponse(dpid, new PortNumber(target.number()), request.enabled());
  }

  @Override
  public List<QueueResponse> listQueues(DatapathId dpid) {
    return state.topology().portsOf(dpid).stream()
        .limit(1)
        .flatMap(anyPort -> Await.switchReply(settings.queues().list(anyPort)).all().stream())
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
  public QueueChangeResponse putQueue(DatapathId dpid, String port, int id, QueueRates rates) {
    long min = rates.minKbps().orElse(0L);
    checkField(min <= rates.maxKbps().orElse(MAX_KBPS), "minKbps", "must not exceed maxKbps");
    checkField(min <= rates.portKbps().orElse(MAX_KBPS), "minKbps", "must not exceed portKbps");
    PortSettings.Target target = settings.find(dpid, port);
    PortQueue queue =
        new PortQueue(
            target.number(), id, min, rates.maxKbps().orElse(0L), rates.portKbps().orElse(0L));
    boolean inUserspace = settings.changeQueues(target, queue::addTo);
    return new QueueChangeResponse(
        dpid,
        new PortNumber(target.number()),
        id,
        inUserspace && id != 0 ? List.of(ONLY_QUEUE_0) : List.of());
  }

  @Override
  public QueueChangeResponse removeQueue(DatapathId dpid, String port, int id) {
    PortSettings.Target target = settings.find(dpid, port);
    var _ =
        settings.changeQueues(
            target,
            queues -> {
              List<Integer> existing = queues.stream().map(PortQueue::id).toList();
              if (!existing.contains(id)) {
                throw ApiException.notFound(
                    "port " + dpid + "/" + port + " has no queue", id, existing);
              }
              return queues.stream().filter(queue -> queue.id() != id).toList();
            });
    return new QueueChangeResponse(dpid, new PortNumber(target.number()), id, List.of());
  }
}
