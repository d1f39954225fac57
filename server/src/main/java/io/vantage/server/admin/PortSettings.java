package io.vantage.server.admin;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.network.NetworkCommand;
import io.vantage.network.names.PortRef;
import io.vantage.network.names.UnknownNameException;
import io.vantage.network.topology.Topology;
import io.vantage.server.api.ApiException;
import io.vantage.server.switches.PortQueue;
import io.vantage.server.switches.PortSetting;
import io.vantage.server.switches.Queues;
import io.vantage.server.switches.SwitchRequests;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Disables ports and sets their queues, both in the cluster's configuration and on their switches.
 * Its methods block until the switch has made the change.
 */
public record PortSettings(ReplicatedState state, SwitchRequests requests, Queues queues) {
  /**
   * A port as a request names it.
   *
   * @param present empty if the port is away, but settings are stored for it
   */
  public record Target(PortRef ref, Optional<Port> present) {
    /** Returns the number of the port, or "any" if it is away and was given by its name. */
    public int number() {
      return present
          .map(Port::number)
          .orElseGet(() -> ref.isByName() ? PortNumbers.ANY : PortNumbers.parse(ref.port()));
    }
  }

  /** Finds a port by its name or number. */
  public Target find(DatapathId dpid, String text) {
    Topology topology = state.topology();
    PortRef given =
        PortRef.isName(text) ? new PortRef(dpid, text) : PortRef.byNumber(resolve(dpid, text));
    Optional<Port> present = given.resolve(topology).map(topology.ports()::get);
    if (present.isPresent()
        || Stream.of(PortSetting.values()).anyMatch(each -> isStored(each.keyOf(given)))) {
      return new Target(given, present);
    }
    Port port =
        ApiException.find(
            "switch " + dpid + " has no port",
            PortNumbers.text(resolve(dpid, text).port()),
            topology.portsOf(dpid),
            each -> PortNumbers.text(each.number()));
    return new Target(PortRef.byName(port), Optional.of(port));
  }

  private ConnectPoint resolve(DatapathId dpid, String text) {
    try {
      return state.names().port(dpid, text);
    } catch (UnknownNameException e) {
      throw ApiException.notFound(e.getMessage());
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("port", e.getMessage());
    }
  }

  private boolean isStored(String key) {
    return state.view().configuration().containsKey(key);
  }

  /** Returns the keys under which a port has a setting, by its name or by its number. */
  private List<String> storedKeys(PortSetting setting, Target target) {
    return target
        .present
        .map(port -> PortRef.allOf(port.connectPoint(), state.topology()))
        .orElse(List.of(target.ref))
        .stream()
        .map(setting::keyOf)
        .filter(this::isStored)
        .toList();
  }

  /** Stores the state only if the switch has accepted it. */
  public void disable(Target target) {
    target.present.ifPresent(port -> Await.switchReply(requests.enable(port, false)));
    state.commit(
        new NetworkCommand.SetConfiguration(PortSetting.DISABLED.keyOf(target.ref), "true"));
  }

  /** Removes the stored state first, because the port would otherwise be disabled again. */
  public void enable(Target target) {
    storedKeys(PortSetting.DISABLED, target)
        .forEach(key -> state.commit(new NetworkCommand.RemoveConfiguration(key)));
    target.present.ifPresent(port -> Await.switchReply(requests.enable(port, true)));
  }

  /**
   * Changes the queues of a port. If none are stored yet, it starts from those on the switch.
   *
   * @return whether the switch has the userspace datapath
   */
  public boolean changeQueues(Target target, UnaryOperator<List<PortQueue>> change) {
    int number = target.number();
    Optional<Queues.QueuesFound> found =
        target.present.map(port -> Await.switchReply(queues.listForChange(port)));
    List<String> oldKeys = storedKeys(PortSetting.QUEUES, target);
    String key =
        target.ref.isByName() || oldKeys.isEmpty()
            ? PortSetting.QUEUES.keyOf(target.ref)
            : oldKeys.getFirst();
    List<PortQueue> before =
        oldKeys.isEmpty()
            ? found.stream()
                .flatMap(each -> each.all().stream())
                .filter(queue -> queue.port() == number)
                .toList()
            : storedQueues(oldKeys.getFirst(), number);
    String first = PortQueue.text(change.apply(before));
    Await.commit(
        state
            .network()
            .change(() -> {
              String now = state.view().configuration().get(key);
              String next =
                  now == null
                      ? first
                      : PortQueue.text(change.apply(PortQueue.parseAll(number, now)));
              return now == null
                  ? new NetworkCommand.SetConfiguration(key, next)
                  : new NetworkCommand.ReplaceConfiguration(key, now, Optional.of(next));
            }));
    List<PortQueue> after = storedQueues(key, number);
    Stream.concat(oldKeys.stream(), Stream.of(key))
        .distinct()
        .filter(each -> after.isEmpty() || !each.equals(key))
        .forEach(each -> state.commit(new NetworkCommand.RemoveConfiguration(each)));
    target.present.ifPresent(port -> Await.switchReply(queues.set(port, after)));
    return found.filter(Queues.QueuesFound::inUserspace).isPresent();
  }

  private List<PortQueue> storedQueues(String key, int number) {
    return PortQueue.parseAll(number, state.view().configuration().getOrDefault(key, ""));
  }
}
