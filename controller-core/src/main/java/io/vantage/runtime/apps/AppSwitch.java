package io.vantage.runtime.apps;

import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.text.ActionText;
import io.vantage.model.text.RuleText;
import io.vantage.network.Denials;
import io.vantage.northbound.Refusal;
import io.vantage.northbound.Switch;
import io.vantage.runtime.delivery.SwitchHandle;
import io.vantage.southbound.SwitchMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A switch as seen by an app that listens for errors or removed rules. Its messages ask the switch
 * for those reports. For the apps of users, it also guards the stored rules of others, and stores
 * drop rules, so that they win over those.
 *
 * @param reports the app's listeners
 */
record AppSwitch(SwitchHandle handle, SwitchReports reports) implements Switch {

  @Override
  public DatapathId id() {
    return handle.id();
  }

  @Override
  public Duration measureQueueingDelay() {
    return handle.measureQueueingDelay();
  }

  @Override
  public OpenFlowVersion version() {
    return handle.version();
  }

  @Override
  public boolean packetOut(PacketIn packet, List<Action> actions) {
    return handle.packetOut(
        packet.bufferId(),
        packet.inPort(),
        packet.data(),
        actions,
        sender(() -> "packet-out with " + ActionText.text(actions)));
  }

  @Override
  public boolean packetOut(byte[] frame, List<Action> actions) {
    return packetOut(
        new PacketIn(
            id(), PortNumbers.CONTROLLER, PacketIn.NO_BUFFER, PacketIn.ACTION, 0, 0, frame),
        actions);
  }

  @Override
  public boolean installEphemeral(FlowRule given) {
    AppRuntime app = reports.app;
    FlowRule rule = isBuiltIn() ? given : given.toBuilder().owner(app.name).build();
    if (!isBuiltIn() && (Denials.isDenial(rule) || app.context.commits.isStored(rule.key()))) {
      return reportFailure(rule, app.context.addFlows(List.of(rule)));
    }

    return handle.installEphemeral(
        rule, reports.wantsRemovals(), sender(() -> "rule " + RuleText.text(rule)));
  }

  private boolean isBuiltIn() {
    return reports.app.isolation == Apps.Isolation.NONE;
  }

  private boolean reportFailure(FlowRule rule, CompletableFuture<?> change) {
    var unused =
        change.exceptionally(
            error -> {
              reports.refused(
                  new Refusal(
                      id(),
                      "rule " + RuleText.text(rule),
                      String.valueOf(Async.unwrap(error).getMessage()),
                      /* isStored= */ false));
              return null;
            });
    return true;
  }

  private Predicate<SwitchMessage> sender(Supplier<String> request) {
    return message ->
        handle.channel.send(
            message,
            error ->
                reports.refused(
                    new Refusal(id(), request.get(), error.text(), /* isStored= */ false)));
  }

  @Override
  public boolean removeEphemeral(FlowRule rule) {
    return !isBuiltIn() && reports.app.context.commits.isStored(rule.key())
        ? reportFailure(rule, reports.app.context.removeFlows(List.of(rule.key())))
        : handle.removeEphemeral(rule);
  }

  @Override
  public boolean removeEphemeral(long cookie, long mask) {
    return handle.removeEphemeral(cookie, mask);
  }

  @Override
  public boolean flood(PacketIn packet) {
    return handle.flood(packet);
  }
}
