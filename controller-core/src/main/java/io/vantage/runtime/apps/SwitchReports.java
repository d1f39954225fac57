package io.vantage.runtime.apps;

import io.vantage.model.DatapathId;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.model.text.RuleText;
import io.vantage.network.NetworkEvent;
import io.vantage.northbound.Refusal;
import io.vantage.northbound.Switch;
import io.vantage.runtime.delivery.SwitchHandle;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Delivers the errors and the removed rules that switches report to the listeners of one app.
 * Thread-safe.
 */
final class SwitchReports {

  final List<Consumer<FlowRemoved>> removalListeners = new CopyOnWriteArrayList<>();
  final List<Consumer<Refusal>> errorListeners = new CopyOnWriteArrayList<>();

  final AppRuntime app;

  SwitchReports(AppRuntime app) {
    this.app = app;
  }

  boolean wantsRemovals() {
    return !removalListeners.isEmpty();
  }

  /**
   * Returns the switch that the app gets. For a built-in app without listeners, that is the shared
   * handle, which is faster.
   */
  Switch viewOf(SwitchHandle handle) {
    return app.isBuiltIn() && errorListeners.isEmpty() && removalListeners.isEmpty()
        ? handle
        : new AppSwitch(handle, this, Optional.empty());
  }

  void removed(FlowRemoved removed) {
    deliver("a removed rule", removalListeners, removed);
  }

  void refused(Refusal refusal) {
    deliver("an error of a switch", errorListeners, refusal);
  }

  private <T> void deliver(String purpose, List<Consumer<T>> listeners, T report) {
    for (Consumer<T> listener : listeners) {
      Runnable call = () -> app.callSafely(purpose, () -> listener.accept(report));
      if (app.isolated) {
        app.thread.executeEvent(call);
      } else {
        call.run();
      }
    }
  }

  /** Returns the refusal that an event shows, if it is about a stored entry of this app. */
  Optional<Refusal> refusalIn(NetworkEvent event) {
    return switch (event) {
      case NetworkEvent.FlowChanged flow
          when isRefused(flow.change(), flow.entry(), flow.entry().rule().owner()) -> {
        FlowRule rule = flow.entry().rule();
        yield refusal(rule.dpid(), "rule " + RuleText.text(rule), flow.entry());
      }
      case NetworkEvent.GroupChanged changed
          when isRefused(changed.change(), changed.entry(), changed.entry().group().owner()) -> {
        Group group = changed.entry().group();
        yield refusal(
            group.dpid(), "group " + Integer.toUnsignedString(group.id()), changed.entry());
      }
      case NetworkEvent.MeterChanged changed
          when isRefused(changed.change(), changed.entry(), changed.entry().meter().owner()) -> {
        Meter meter = changed.entry().meter();
        yield refusal(meter.dpid(), "meter " + meter.id(), changed.entry());
      }
      default -> Optional.empty();
    };
  }

  private boolean isRefused(NetworkEvent.Change change, DesiredEntry entry, String owner) {
    return change == NetworkEvent.Change.PUT
        && entry.state() == FlowState.FAILED
        && owner.equals(app.name);
  }

  private static Optional<Refusal> refusal(DatapathId dpid, String request, DesiredEntry entry) {
    return Optional.of(new Refusal(dpid, request, entry.reason(), /* isStored= */ true));
  }

  void close() {
    removalListeners.clear();
    errorListeners.clear();
  }
}
