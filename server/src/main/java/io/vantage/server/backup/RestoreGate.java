package io.vantage.server.backup;

import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.SwitchDescription;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkView;
import io.vantage.server.config.AwaitRestore;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps switches away from a cluster that replaces a lost one, until a backup has been restored or
 * a file imported. The empty cluster would delete their denials. A switch that waits stays
 * connected, so that it keeps its rules whatever its fail mode is.
 *
 * <p>Each waiting switch is confined to its event loop. {@link #alarms} is thread-safe.
 */
public final class RestoreGate implements SwitchListener {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreGate.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
  private static final int MAX_READS = 3;

  private final SwitchListener next;
  private final NetworkView view;
  private final AwaitRestore policy;
  private final Map<SwitchChannel, Waiting> waiting = new ConcurrentHashMap<>();

  /** What a waiting switch has said about itself. */
  private static final class Waiting {
    final SwitchDescription description;
    final int tables;
    final Map<Integer, Port> ports = new LinkedHashMap<>();
    final CompletableFuture<Void> setUp = new CompletableFuture<>();
    volatile Optional<String> alarm = Optional.empty();

    Waiting(SwitchDescription description, int tables, List<Port> ports) {
      this.description = description;
      this.tables = tables;
      ports.forEach(port -> this.ports.put(port.number(), port));
    }
  }

  public RestoreGate(SwitchListener next, NetworkView view, AwaitRestore policy) {
    this.next = next;
    this.view = view;
    this.policy = policy;
  }

  /** Says for each switch why it waits. */
  public List<String> alarms() {
    return waiting.values().stream().flatMap(sw -> sw.alarm.stream()).sorted().distinct().toList();
  }

  @Override
  public void connected(
      SwitchChannel channel, SwitchDescription description, int tables, List<Port> ports) {
    if (isWelcome(channel.dpid())) {
      next.connected(channel, description, tables, ports);
      return;
    }
    waiting.put(channel, new Waiting(description, tables, ports));
    if (policy == AwaitRestore.ALWAYS) {
      raiseAlarm(channel, "waits for 'vantage restore', because openflow.await-restore is true");
    } else {
      readRules(channel, MAX_READS);
    }
    check(channel);
  }

  /** A switch has ports in the view if it has connected to this cluster before. */
  private boolean isWelcome(DatapathId dpid) {
    return policy == AwaitRestore.NEVER
        || view.configuration().containsKey(Backups.RESTORED_KEY)
        || (policy == AwaitRestore.IF_IT_HAS_DENIALS && !view.topology().portsOf(dpid).isEmpty());
  }

  /** Vantage cannot have written to a switch whose rules it cannot read. */
  private void readRules(SwitchChannel channel, int attempts) {
    var _ =
        channel
            .flowStatistics()
            .whenCompleteAsync(
                (rules, failure) -> {
                  if (failure != null && attempts > 1 && waiting.containsKey(channel)) {
                    readRules(channel, attempts - 1);
                  } else if (failure != null || rules.stream().noneMatch(RestoreGate::isDenial)) {
                    admit(channel);
                  } else {
                    raiseAlarm(
                        channel,
                        "has drop rules of another cluster, so this one leaves it alone. Run 'vantage restore'"
                            + " or 'vantage import'. To give up its rules instead, delete them and reconnect"
                            + " it, or set openflow.await-restore = false");
                  }
                },
                channel.eventLoop());
  }

  /**
   * Detours, and the tables between forwarding and the users' pipelines, drop only stray frames.
   */
  private static boolean isDenial(FlowCounters listed) {
    FlowRule rule = listed.rule();
    boolean isOfDetour =
        rule.priority() >= TableLayout.DETOUR_PRIORITY
            && rule.priority() < TableLayout.DETOUR_PRIORITY + 4;
    return !isOfDetour
        && Cookies.isReplicated(rule.cookie())
        && listed.isFullyDecoded()
        && rule.drops()
        && (rule.table() <= Stage.FORWARDING.number() || rule.table() > Stage.CONNECTIONS.number());
  }

  private void raiseAlarm(SwitchChannel channel, String reason) {
    Waiting sw = waiting.get(channel);
    if (sw != null) {
      sw.alarm = Optional.of("switch " + channel.dpid() + " " + reason);
      LOG.info("{}", sw.alarm.get());
    }
  }

  private void check(SwitchChannel channel) {
    if (isWelcome(channel.dpid())) {
      admit(channel);
    } else if (waiting.containsKey(channel)) {
      Async.tryExecute(
          task ->
              channel.eventLoop().schedule(task, CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS),
          () -> check(channel));
    }
  }

  private void admit(SwitchChannel channel) {
    Waiting sw = waiting.remove(channel);
    if (sw != null) {
      next.connected(channel, sw.description, sw.tables, List.copyOf(sw.ports.values()));
      var _ = next.whenSetUp(channel).thenRun(() -> sw.setUp.complete(null));
    }
  }

  @Override
  public CompletableFuture<Void> whenSetUp(SwitchChannel channel) {
    Waiting sw = waiting.get(channel);
    return sw == null ? next.whenSetUp(channel) : sw.setUp;
  }

  @Override
  public void portChanged(SwitchChannel channel, Port port) {
    Optional.ofNullable(waiting.get(channel))
        .ifPresentOrElse(
            sw -> sw.ports.put(port.number(), port), () -> next.portChanged(channel, port));
  }

  @Override
  public void portRemoved(SwitchChannel channel, int number) {
    Optional.ofNullable(waiting.get(channel))
        .ifPresentOrElse(sw -> sw.ports.remove(number), () -> next.portRemoved(channel, number));
  }

  @Override
  public void packetIn(SwitchChannel channel, PacketIn packet) {
    if (!waiting.containsKey(channel)) {
      next.packetIn(channel, packet);
    }
  }

  @Override
  public void flowRemoved(SwitchChannel channel, FlowRemoved removed) {
    if (!waiting.containsKey(channel)) {
      next.flowRemoved(channel, removed);
    }
  }

  @Override
  public void disconnected(SwitchChannel channel, String reason) {
    if (waiting.remove(channel) == null) {
      next.disconnected(channel, reason);
    }
  }

  @Override
  public void packetOutRefused(SwitchChannel channel, SwitchMessage.PacketOut packet) {
    next.packetOutRefused(channel, packet);
  }

  @Override
  public void duplicateRefused(SwitchChannel present, String address, CompletableFuture<?> gone) {
    next.duplicateRefused(present, address, gone);
  }

  @Override
  public OpenFlowVersion preferredVersion() {
    return next.preferredVersion();
  }
}
