package io.vantage.openflow;

import com.google.common.collect.Iterables;
import io.vantage.cluster.Leadership;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.ClosedSwitch;
import io.vantage.network.GatewayMode;
import io.vantage.openflow.discovery.LinkDiscovery;
import io.vantage.openflow.discovery.ProbeRequests;
import io.vantage.openflow.discovery.SwitchDiscovery;
import io.vantage.openflow.flow.BaseRules;
import io.vantage.openflow.flow.FlowProgrammer;
import io.vantage.openflow.flow.FlowReconciler;
import io.vantage.openflow.gateway.GatewaySwitch;
import io.vantage.openflow.gateway.ReadOnlyChannel;
import io.vantage.openflow.reachability.DuplicateDpids;
import io.vantage.openflow.reachability.SwitchFingerprint;
import io.vantage.openflow.role.DuplicateDpidCheck;
import io.vantage.openflow.role.Mastership;
import io.vantage.openflow.role.RoleKeeper;
import io.vantage.openflow.role.SwitchReporter;
import io.vantage.openflow.session.MemoryLimit;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SouthboundListener;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchMessage.DeleteByCookie;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates the work on one connected switch: its role, its flow rules and link discovery. A
 * session lasts from the end of the handshake until the connection closes. Confined to the switch's
 * event loop.
 */
final class SwitchSession {
  private static final Logger LOG = LoggerFactory.getLogger(SwitchSession.class);
  private static final int MAX_WAITING = 256;
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);

  final SwitchChannel channel;
  final RoleKeeper role;
  final Optional<FlowReconciler> reconciler;
  final SwitchDiscovery discovery;

  /** Is present if an external controller owns the switch. There is no reconciler then. */
  final Optional<GatewaySwitch> gateway;

  /** The channel that apps and the host tracker get. */
  final SwitchChannel appChannel;

  private final Optional<OpenFlowVersion> gatewayVersion;

  /** Completes when the switch's master, on any replica, has reported the switch. */
  final CompletableFuture<Void> setUp = new CompletableFuture<>();

  private final List<FlowRule> baseRules;
  private final SwitchContext context;
  private final SwitchReporter reporter;
  private final DuplicateDpidCheck duplicateCheck;
  private final SouthboundListener listener;
  private final Set<Runnable> afterMastership = new LinkedHashSet<>();

  /**
   * The objects that the sessions of all switches share.
   *
   * @param hasMaster returns whether a switch has a master
   * @param ruleMemory limits the memory for the rules that were last read from the switches
   */
  record Services(
      SouthboundListener listener,
      Mastership mastership,
      DuplicateDpids duplicates,
      LinkDiscovery discovery,
      ProbeRequests probes,
      Predicate<DatapathId> hasMaster,
      MemoryLimit ruleMemory,
      BooleanSupplier isViewCurrent) {}

  SwitchSession(Services services, SwitchContext context, SwitchInfo sw, List<Port> ports) {
    this.context = context;
    this.channel = context.channel();
    this.listener = services.listener();
    this.gatewayVersion = GatewayMode.version(context.network().view());
    boolean isOwn = gatewayVersion.isEmpty();
    this.appChannel = isOwn ? channel : new ReadOnlyChannel(channel);
    this.baseRules = isOwn ? BaseRules.of(sw) : List.of();
    this.role =
        new RoleKeeper(
            context, services.mastership(), this::onMastershipStarted, this::onMastershipEnded);
    this.reporter = new SwitchReporter(context, sw, ports, baseRules);
    this.reconciler =
        isOwn
            ? Optional.of(
                new FlowReconciler(
                    context,
                    new FlowProgrammer(context, role::reclaimMasterRole),
                    services.ruleMemory()))
            : Optional.empty();
    this.duplicateCheck =
        new DuplicateDpidCheck(
            context,
            services.mastership(),
            services.duplicates(),
            () -> SwitchFingerprint.of(sw.description(), reporter.ports()));
    this.discovery =
        new SwitchDiscovery(context, services.discovery(), services.probes(), services.hasMaster());
    this.gateway =
        gatewayVersion.map(version ->
            new GatewaySwitch(
                context,
                discovery,
                reporter::ports,
                services.isViewCurrent(),
                role::reclaimMasterRole));
  }

  /**
   * Starts the session.
   *
   * @param isViewCurrent whether this replica knows all switches. Otherwise, it may take a
   *     restarted switch for a new one, and let packets pass that its access list denies
   */
  void start(boolean isViewCurrent) {
    if (isViewCurrent && context.network().view().partitionOf(channel.dpid()).isEmpty()) {
      // A new switch sends packets immediately. They wait at this replica until the switch has a
      // master, unless a policy must first decide on them.
      List<FlowRule> closing =
          baseRules.isEmpty()
              ? List.of()
              : ClosedSwitch.untilPoliciesArrive(context.network().view(), channel.dpid());
      for (FlowRule rule : Iterables.concat(closing, baseRules)) {
        channel.send(new FlowMod(FlowMod.Command.ADD, Cookies.replicated(rule), false));
      }
    }
    role.reconsider();
    duplicateCheck.start();
  }

  /**
   * Describes the switch for the duplicate check of another replica. The result is empty unless
   * this replica is the master. Thread-safe.
   */
  Optional<CompletableFuture<DuplicateDpids.ServedSwitch>> describe() {
    return context.isMaster()
        ? Optional.of(duplicateCheck.describeConnection(lastListedRules().map(Counters::items)))
        : Optional.empty();
  }

  /**
   * Runs the periodic checks, which correct the state if an event was missed. Thread-safe.
   *
   * @param hasMasterNow whether the switch has a master
   * @param allHaveMasters whether all partitions have a leader, and all switches have a master
   * @param rules the number of rules that this replica last read from all its switches
   */
  void check(boolean hasMasterNow, boolean allHaveMasters, long rules) {
    context.run(() -> {
      role.reconsider();
      reporter.check();
      reconciler.ifPresent(own -> own.adjustInterval(rules));
      reconciler.ifPresent(own -> own.tick(hasMasterNow, allHaveMasters));
      gateway.ifPresent(each -> each.tick(hasMasterNow));
      reconnectIfOwnerChanged();
    });
  }

  /**
   * Called when the switch's entry has changed, which a former master may have done by mistake.
   * Thread-safe.
   */
  void switchChanged() {
    setUp.complete(null);
    context.run(reporter::check);
  }

  /** Updates the role after leadership or assignment may have changed. Thread-safe. */
  void reconsiderRole() {
    context.run(role::reconsider);
  }

  /** Called when the switch has connected to another replica. Thread-safe. */
  void connectedElsewhere() {
    // The switch may have connected elsewhere because this connection is dead.
    context.run(channel::expectAnswer);
    context.run(duplicateCheck::start);
  }

  /** Returns the rules that were last read from the switch. Thread-safe. */
  Optional<Counters<FlowCounters>> lastListedRules() {
    return reconciler.flatMap(FlowReconciler::lastListedRules);
  }

  /**
   * Closes the connection if the {@link GatewayMode} has changed, because the new owner may need
   * another version. Thread-safe.
   */
  void reconnectIfOwnerChanged() {
    if (!GatewayMode.version(context.network().view()).equals(gatewayVersion)) {
      channel.close("an external controller takes or releases it");
    }
  }

  void end() {
    gateway.ifPresent(GatewaySwitch::end);
    role.end();
    duplicateCheck.end();
    context.end();
  }

  void portChanged(Port port) {
    if (reporter.portChanged(port)) {
      discovery.portChanged(port);
    }
  }

  void portRemoved(int number) {
    reporter.portRemoved(number);
    discovery.portRemoved(number);
  }

  /**
   * Runs a task as soon as this replica is no longer the switch's master. The task is dropped if
   * that takes longer than two seconds, or if too many tasks are waiting.
   */
  void whenMastershipEnds(Runnable task) {
    if (!context.isMaster()) {
      task.run();
    } else if (afterMastership.size() < MAX_WAITING && afterMastership.add(task)) {
      context.after(MAX_WAIT, () -> afterMastership.remove(task));
    }
  }

  private void onMastershipStarted(Leadership confirmed) {
    context.setMaster(true);
    gateway.ifPresentOrElse(GatewaySwitch::start, this::clearEphemeralRules);
    reporter.start();
    reconciler.ifPresent(FlowReconciler::start);
    discovery.start(reporter.ports());
    listener.mastered(appChannel, confirmed);
  }

  /**
   * Removes the ephemeral rules of earlier masters. The deletion must be the first message of a
   * mastership, so that it does not remove new rules.
   */
  private void clearEphemeralRules() {
    DeleteByCookie all = Cookies.clearEphemeral(0, 0);
    if (channel.version() == OpenFlowVersion.OF_1_0 || !channel.send(all)) {
      context.whenDone(
          channel.clearOneByOne(all, context::isMaster),
          done -> {},
          error ->
              LOG.warn(
                  "Could not clear the ephemeral rules of switch {}: {}",
                  channel.dpid(),
                  error.toString()));
    }
  }

  private void onMastershipEnded() {
    context.setMaster(false);
    listener.unmastered(appChannel);
    reconciler.ifPresent(FlowReconciler::stop);
    gateway.ifPresent(GatewaySwitch::stop);
    discovery.stop();
    afterMastership.forEach(Runnable::run);
    afterMastership.clear();
  }
}
