package io.vantage.runtime.apps;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.text.ActionText;
import io.vantage.model.text.RuleText;
import io.vantage.network.Composition;
import io.vantage.network.NetworkView;
import io.vantage.northbound.Refusal;
import io.vantage.northbound.Switch;
import io.vantage.runtime.delivery.SwitchHandle;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A switch as seen by an app that listens for errors or removed rules. Its messages ask the switch
 * for those reports. For the apps of users, it also puts rules into the app's own table, and marks
 * them as the app's.
 *
 * @param reports the app's listeners
 * @param turn holds back the outputs for the packet that a user's app is handling
 */
record AppSwitch(SwitchHandle handle, SwitchReports reports, Optional<Turn> turn)
    implements Switch {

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
    return forward(packet, actions, () -> send(packet, actions));
  }

  /** The app may have changed the frame, so the port tells whether it is the packet of the turn. */
  private boolean forward(PacketIn packet, List<Action> actions, BooleanSupplier output) {
    if (turn.isEmpty() || turn.get().packet.inPort() != packet.inPort()) {
      return output.getAsBoolean();
    }
    turn.get()
        .forward(
            actions,
            () -> {
              var _ = output.getAsBoolean();
            });
    return handle.isActive();
  }

  private boolean send(PacketIn packet, List<Action> actions) {
    return handle.packetOut(
        packet.bufferId(),
        packet.inPort(),
        packet.data(),
        actions,
        sender(() -> "packet-out with " + ActionText.text(actions)));
  }

  @Override
  public boolean packetOut(byte[] frame, List<Action> actions) {
    return send(
        new PacketIn(
            id(), PortNumbers.CONTROLLER, PacketIn.NO_BUFFER, PacketIn.ACTION, 0, 0, frame),
        actions);
  }

  @Override
  public boolean installEphemeral(FlowRule rule) {
    AppRuntime app = reports.app;
    if (app.isBuiltIn()) {
      return install(rule);
    }
    checkArgument(
        rule.cookie() >>> 24 == 0,
        "an ephemeral rule has 24 bits for its cookie, because Vantage reserves the others");
    return change(
        rule, app.table.use(table -> installOrStore(app.context.commits.place(rule, table))));
  }

  /**
   * Rules that drop packets, or send them to a handler, are stored anyway. Packets would otherwise
   * pass whenever the switch gets a new master. So are the rules in the tables of the policies,
   * because Vantage moves them behind the policies.
   */
  private CompletableFuture<Boolean> installOrStore(FlowRule rule) {
    AppRuntime app = reports.app;
    NetworkView view = app.apps.network.view();
    if (rule.drops()
        || Composition.asks(rule)
        || isAmongPolicies(rule, view)
        || view.flow(rule.key()).isPresent()) {
      return app.context.commits.addPlaced(List.of(rule)).thenApply(done -> true);
    }
    if (app.isBeingReplaced) {
      return CompletableFuture.completedFuture(true); // The next version must not inherit it.
    }
    if (!AppStage.isOwn(rule.table())) {
      handle.ephemeral.requireNoClash(rule, view);
    }
    app.apps.composer.rulesChanged(id());
    return CompletableFuture.completedFuture(
        install(rule.withCookie(Cookies.ofApp(app.name, rule.cookie()))));
  }

  private static boolean isAmongPolicies(FlowRule rule, NetworkView view) {
    SwitchInfo sw = view.topology().switches().get(rule.dpid());
    return rule.table() < Stage.FORWARDING.ordinal() && sw != null && sw.hasAppTables();
  }

  private boolean install(FlowRule rule) {
    return handle.installEphemeral(
        rule, reports.wantsRemovals(), sender(() -> "rule " + RuleText.text(rule)));
  }

  /** Reports a failure to the app. A change that has not ended yet counts as a success. */
  private boolean change(FlowRule rule, CompletableFuture<Boolean> change) {
    return change
        .exceptionally(error -> {
          reports.refused(
              new Refusal(
                  id(),
                  "rule " + RuleText.text(rule),
                  String.valueOf(Async.unwrap(error).getMessage()),
                  /* isStored= */ false));
          return true;
        })
        .getNow(true);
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
    AppRuntime app = reports.app;
    return app.isBuiltIn()
        ? handle.removeEphemeral(rule)
        : change(
            rule,
            app.table.use(table ->
                remove(app.context.commits.place(rule.toBuilder().drop().build(), table))));
  }

  private CompletableFuture<Boolean> remove(FlowRule rule) {
    return reports.app.apps.network.view().flow(rule.key()).isPresent()
        ? reports.app.context.commits.removePlaced(List.of(rule.key())).thenApply(done -> true)
        : CompletableFuture.completedFuture(handle.removeEphemeral(rule));
  }

  @Override
  public boolean removeEphemeral(long cookie, long mask) {
    return reports.app.isBuiltIn()
        ? handle.removeEphemeral(cookie, mask)
        : handle.removeEphemeral(
            Cookies.ofApp(reports.app.name, cookie), mask | ~Cookies.MAX_OF_APP);
  }

  @Override
  public boolean flood(PacketIn packet) {
    return forward(
        packet, List.of(new Action.Output(PortNumbers.FLOOD)), () -> handle.flood(packet));
  }
}
