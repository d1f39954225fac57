package io.vantage.openflow.discovery;

import com.google.common.primitives.Longs;
import io.vantage.concurrent.Async;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.PortCounters;
import io.vantage.model.PortNumbers;
import io.vantage.openflow.session.Backoff;
import io.vantage.openflow.session.SwitchContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Notices quickly that a link into one switch carries nothing. A late heartbeat is only a
 * suspicion: a replica, a switch or a control channel may be slow. The verdict needs evidence, each
 * step of which waits for the one before, however long that takes (ADR 44):
 *
 * <ol>
 *   <li>A <i>loopback</i>, a probe sent through this switch's own table, comes back: probes that
 *       arrive here do reach this replica.
 *   <li>The other switch confirms that it has sent several probes. Each has a loopback beside it,
 *       since a flooded switch drops packet-ins.
 *   <li>They get time to cross the link, and a last loopback comes back.
 *   <li>The port has not counted a packet meanwhile: a congested link loses probes, too.
 * </ol>
 *
 * <p>Any probe over the link ends the inquiry. Confined to the switch's event loop.
 */
final class LinkWatch {
  private static final int PROBES = 5;
  private static final Duration SPACING = Duration.ofMillis(30);

  /** Bounds of the time that a probe gets to cross; between them, what the last one took. */
  private static final long MIN_CROSSING_MILLIS = 100;

  private static final long MAX_CROSSING_MILLIS = 1000;
  private static final long MAX_SLACK_MILLIS = 1000;

  private final SwitchContext context;
  private final LinkDiscovery discovery;
  private final ProbeRequests requests;
  private final BiConsumer<Link, Boolean> silent;
  private final Consumer<Link> congested;
  private final Map<Link, Watched> watched = new HashMap<>();

  /** Loopbacks under way, by the time that they carry. */
  private final Map<Long, CompletableFuture<Void>> loopbacks = new HashMap<>();

  private long lastLoopback;

  /**
   * @param silent gets a link that carries nothing, and whether it did in this mastership
   * @param congested gets a link that loses its probes, but carries other traffic
   */
  LinkWatch(
      SwitchContext context,
      LinkDiscovery discovery,
      ProbeRequests requests,
      BiConsumer<Link, Boolean> silent,
      Consumer<Link> congested) {
    this.context = context;
    this.discovery = discovery;
    this.requests = requests;
    this.silent = silent;
    this.congested = congested;
  }

  /** Expects probes over a link from now on, unless it does already. */
  void watch(Link link) {
    watched.computeIfAbsent(link, Watched::new);
  }

  void heard(Link link, Probe.Kind kind, long ageMillis) {
    if (discovery.hasHeartbeats()) {
      watched.computeIfAbsent(link, Watched::new).heard(kind, ageMillis);
    }
  }

  void forget(Predicate<Link> which) {
    watched.keySet().removeIf(which);
  }

  void loopbackReturned(Probe probe) {
    Optional.ofNullable(loopbacks.remove(probe.sentMillis())).ifPresent(it -> it.complete(null));
  }

  private CompletableFuture<Void> loopback() {
    long time = lastLoopback = Math.max(lastLoopback + 1, context.clock().millis());
    CompletableFuture<Void> back = new CompletableFuture<>();
    loopbacks.put(time, back);
    context.after(
        ProbeRequests.DEADLINE,
        () -> {
          if (loopbacks.remove(time) != null) {
            back.completeExceptionally(new TimeoutException());
          }
        });
    ConnectPoint self = new ConnectPoint(context.dpid(), PortNumbers.CONTROLLER);
    Probe probe = new Probe(self, Probe.Kind.LLDP, time);
    discovery
        .codec()
        .map(codec -> codec.packetOut(probe, new MacAddress(0x0200_0000_0000L), PortNumbers.TABLE))
        .ifPresent(context.channel()::send);
    return back;
  }

  /** A link, which has one timer or one step of an inquiry pending at any time. */
  private final class Watched {
    private final Link link;
    private final Backoff backoff = new Backoff(LinkDiscovery.HEARTBEAT, Duration.ofSeconds(2));
    private long heardMillis = context.clock().millis();
    private long crossingMillis = MIN_CROSSING_MILLIS;

    /** Grows with a false suspicion, then fades: inquiries would slow a busy machine further. */
    private long slackMillis;

    private boolean everHeard;
    private boolean carriesLldp;
    private boolean suspected;
    private CompletableFuture<Long> receivedBefore;

    Watched(Link link) {
      this.link = link;
      context.after(timeout(), this::check);
    }

    void heard(Probe.Kind kind, long ageMillis) {
      long now = context.clock().millis();
      long late = suspected ? now - heardMillis - period().toMillis() : 0;
      slackMillis = Math.max(slackMillis * 7 / 8, Math.min(2 * late, MAX_SLACK_MILLIS));
      heardMillis = now;
      crossingMillis = Longs.constrainToRange(ageMillis, MIN_CROSSING_MILLIS, MAX_CROSSING_MILLIS);
      everHeard = true;
      carriesLldp |= kind != Probe.Kind.BDDP;
      suspected = false;
      backoff.reset();
    }

    /** Heartbeats are LLDP, which most unmanaged switches drop. */
    private Duration period() {
      return everHeard && !carriesLldp
          ? discovery.interval.multipliedBy(discovery.intervalsPerRound())
          : discovery.heartbeat();
    }

    private Duration timeout() {
      Duration period = period();
      return period.plusMillis(Math.max(period.toMillis() / 3, slackMillis));
    }

    private void check() {
      if (watched.get(link) != this) {
        return;
      }
      Duration left = timeout().minusMillis(Math.abs(context.clock().millis() - heardMillis));
      if (left.toMillis() > 0) {
        context.after(left, this::check);
      } else {
        suspected = true;
        then(loopback(), this::investigate);
      }
    }

    private void investigate() {
      receivedBefore = received();
      requestProbes(new ArrayList<>());
    }

    /** Returns the port's count of packets; -1 if it has none, or if hosts may add to it. */
    private CompletableFuture<Long> received() {
      if (discovery.isShared(link.to())) {
        return CompletableFuture.completedFuture(-1L);
      }
      return context
          .channel()
          .portStatistics()
          .exceptionally(unknown -> List.of())
          .thenApply(
              all ->
                  all.stream()
                      .filter(each -> each.port() == link.to().port())
                      .map(PortCounters::receivedPackets)
                      .findAny()
                      .orElse(-1L));
    }

    private void requestProbes(List<CompletableFuture<Void>> requested) {
      Collections.addAll(requested, requests.send(link.from()), loopback());
      if (requested.stream().anyMatch(CompletableFuture::isCompletedExceptionally)) {
        giveUp();
      } else if (requested.size() < 2 * PROBES) {
        context.after(SPACING, () -> step(() -> requestProbes(requested)));
      } else {
        then(Async.allOf(requested), this::awaitCrossing);
      }
    }

    private void awaitCrossing() {
      context.after(Duration.ofMillis(crossingMillis), () -> step(this::finalCheck));
    }

    private void finalCheck() {
      CompletableFuture<Boolean> busy =
          receivedBefore.thenCombine(received(), (before, now) -> before >= 0 && now > before);
      then(CompletableFuture.allOf(loopback(), busy), () -> conclude(busy.join()));
    }

    private void conclude(boolean carriesTraffic) {
      if (carriesTraffic) {
        congested.accept(link);
        giveUp();
      } else {
        watched.remove(link);
        silent.accept(link, everHeard);
      }
    }

    private void then(CompletableFuture<?> evidence, Runnable next) {
      context.whenDone(evidence, done -> step(next), error -> step(this::giveUp));
    }

    private void step(Runnable next) {
      if (suspected && watched.get(link) == this) {
        next.run();
      } else {
        check();
      }
    }

    private void giveUp() {
      if (context.network().view().topology().links().contains(link)) {
        context.after(backoff.next(), this::check);
      } else {
        watched.remove(link);
      }
    }
  }
}
