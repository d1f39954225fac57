package io.vantage.openflow.discovery;

import io.vantage.concurrent.Async;
import io.vantage.concurrent.Backoff;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.counters.PortCounters;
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
 * Quickly detects that a link into one switch has stopped carrying traffic. A late probe is not
 * enough, because a replica, a switch or a control channel may just be slow. So a late probe starts
 * an investigation, in which each step waits for the previous one (ADR 44):
 *
 * <ol>
 *   <li>A <i>loopback</i> probe is sent through this switch's own flow table. Its return proves
 *       that probes which arrive at the switch reach this replica.
 *   <li>The other switch confirms that it has sent several probes. A loopback is sent with each of
 *       them, because an overloaded switch drops packet-ins.
 *   <li>The probes get time to cross the link, and a last loopback must return.
 *   <li>The port's packet counter must not have grown, because a congested link loses probes too.
 * </ol>
 *
 * <p>Any probe that arrives over the link ends the investigation. Confined to the switch's event
 * loop.
 */
final class LinkWatch {
  private static final int PROBES = 5;
  private static final Duration PROBE_SPACING = Duration.ofMillis(30);

  /**
   * The bounds of the time to wait for a probe to cross the link. Within them, the wait is as long
   * as the last probe took.
   */
  private static final long MIN_CROSSING_MILLIS = 100;

  private static final long MAX_CROSSING_MILLIS = 1000;
  private static final long MAX_SLACK_MILLIS = 1000;

  private final SwitchContext context;
  private final LinkDiscovery discovery;
  private final ProbeRequests requests;
  private final BiConsumer<Link, Boolean> onSilent;
  private final Consumer<Link> onCongested;
  private final Map<Link, Watched> watched = new HashMap<>();

  /** The loopbacks in flight, by their timestamp. */
  private final Map<Long, CompletableFuture<Void>> loopbacks = new HashMap<>();

  private long lastLoopback;

  /**
   * Creates the watch for the links into one switch.
   *
   * @param onSilent receives a link that carries no traffic, and whether the link has worked during
   *     this mastership
   * @param onCongested receives a link that loses its probes, but carries other traffic
   */
  LinkWatch(
      SwitchContext context,
      LinkDiscovery discovery,
      ProbeRequests requests,
      BiConsumer<Link, Boolean> onSilent,
      Consumer<Link> onCongested) {
    this.context = context;
    this.discovery = discovery;
    this.requests = requests;
    this.onSilent = onSilent;
    this.onCongested = onCongested;
  }

  /** Starts to expect probes over a link, unless it is already watched. */
  void watch(Link link) {
    watched.computeIfAbsent(link, Watched::new);
  }

  /** Records that a probe has arrived over a link, which ends any investigation of the link. */
  void heard(Link link, long ageMillis) {
    watched.computeIfAbsent(link, Watched::new).heard(ageMillis);
  }

  void forget(Predicate<Link> which) {
    watched.keySet().removeIf(which);
  }

  void loopbackReturned(Probe probe) {
    Optional.ofNullable(loopbacks.remove(probe.sentMillis())).ifPresent(it -> it.complete(null));
  }

  private CompletableFuture<Void> loopback() {
    long time = lastLoopback = Math.max(lastLoopback + 1, context.clock().millis());
    CompletableFuture<Void> returned = new CompletableFuture<>();
    loopbacks.put(time, returned);
    context.after(
        ProbeRequests.TIMEOUT,
        () -> {
          if (loopbacks.remove(time) != null) {
            returned.completeExceptionally(new TimeoutException());
          }
        });
    ConnectPoint self = new ConnectPoint(context.dpid(), PortNumbers.CONTROLLER);
    Probe probe = new Probe(self, Probe.Kind.LLDP, time);
    discovery
        .codec()
        .map(codec -> codec.packetOut(probe, new MacAddress(0x0200_0000_0000L), PortNumbers.TABLE))
        .ifPresent(context.channel()::send);
    return returned;
  }

  /** A watched link. It always has exactly one timer or one step of an investigation pending. */
  private final class Watched {
    private final Link link;
    private final Backoff backoff = new Backoff(Duration.ofMillis(300), Duration.ofSeconds(2));
    private long heardMillis = context.pacer().millis();
    private long crossingMillis = MIN_CROSSING_MILLIS;

    /**
     * Extra time before the next investigation. It grows after a false alarm, and then decays. A
     * false alarm means that the machine is busy, and more investigations would slow it down
     * further.
     */
    private long slackMillis;

    private boolean everHeard;

    private boolean isUnderInvestigation;
    private CompletableFuture<Long> receivedBefore;

    Watched(Link link) {
      this.link = link;
      checkAfter(timeout());
    }

    void heard(long ageMillis) {
      long now = context.pacer().millis();
      long lateMillis = isUnderInvestigation ? now - heardMillis - period().toMillis() : 0;
      slackMillis = Math.max(slackMillis * 7 / 8, Math.min(2 * lateMillis, MAX_SLACK_MILLIS));
      heardMillis = now;
      crossingMillis = Math.clamp(ageMillis, MIN_CROSSING_MILLIS, MAX_CROSSING_MILLIS);
      everHeard = true;

      isUnderInvestigation = false;
      backoff.reset();
    }

    private Duration period() {
      return discovery.probeInterval(context.pacer());
    }

    private void checkAfter(Duration delay) {
      context.pacer().after(delay, context, this::check);
    }

    private Duration timeout() {
      Duration period = period();
      return period.plusMillis(Math.max(period.toMillis() / 3, slackMillis));
    }

    private void check() {
      if (watched.get(link) != this) {
        return;
      }
      Duration remaining = timeout().minusMillis(context.pacer().millis() - heardMillis);
      if (remaining.toMillis() > 0) {
        checkAfter(remaining);
      } else if (!context.network().view().topology().connected().contains(link.from().dpid())
          || !discovery.tryAcquireExtraProbes()) {
        giveUp();
      } else {
        isUnderInvestigation = true;
        continueAfter(loopback(), this::investigate);
      }
    }

    private void investigate() {
      receivedBefore = receivedPacketCount();
      requestProbes(new ArrayList<>());
    }

    /**
     * Returns the port's count of received packets. It is -1 if the port has no counter, or if
     * other senders may increase it: hosts that share the link, or the switch to which the cable
     * has been moved.
     */
    private CompletableFuture<Long> receivedPacketCount() {
      if (discovery.isShared(link.to())
          || context.network().view().topology().portAndNeighbours(link.to()).size() > 2) {
        return CompletableFuture.completedFuture(-1L);
      }
      return context
          .channel()
          .portStatistics()
          .exceptionally(unknown -> List.of())
          .thenApply(all ->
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
        // Each probe adds two futures: one for the probe, and one for its loopback.
      } else if (requested.size() < 2 * PROBES) {
        context.after(
            PROBE_SPACING, () -> continueIfStillSuspected(() -> requestProbes(requested)));
      } else {
        continueAfter(Async.allOf(requested), this::awaitCrossing);
      }
    }

    private void awaitCrossing() {
      context.after(
          Duration.ofMillis(crossingMillis), () -> continueIfStillSuspected(this::finalCheck));
    }

    private void finalCheck() {
      CompletableFuture<Boolean> carriedTraffic =
          receivedBefore.thenCombine(
              receivedPacketCount(), (before, after) -> before >= 0 && after > before);
      continueAfter(
          CompletableFuture.allOf(loopback(), carriedTraffic),
          () -> conclude(carriedTraffic.join()));
    }

    private void conclude(boolean carriesTraffic) {
      if (carriesTraffic) {
        onCongested.accept(link);
        giveUp();
      } else {
        watched.remove(link);
        onSilent.accept(link, everHeard);
      }
    }

    private void continueAfter(CompletableFuture<?> evidence, Runnable next) {
      context.whenDone(
          evidence,
          done -> continueIfStillSuspected(next),
          error -> continueIfStillSuspected(this::giveUp));
    }

    private void continueIfStillSuspected(Runnable next) {
      if (isUnderInvestigation && watched.get(link) == this) {
        next.run();
      } else {
        check();
      }
    }

    private void giveUp() {
      if (context.network().view().topology().links().contains(link)) {
        checkAfter(backoff.next());
      } else {
        watched.remove(link);
      }
    }
  }
}
