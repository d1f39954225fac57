package io.vantage.runtime.apps;

import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The chance of one app of a user to decide about a packet. What the app wants to send is held back
 * until the other apps have had their turns. Thread-safe.
 */
public final class Turn {
  /**
   * How long a packet waits for a late app that fails closed, or if nothing else {@linkplain
   * #isAwaited awaits} it. To give up earlier would only lose the packet, for example on a busy
   * machine, or in a JVM that has just started.
   */
  public static final Duration LAST_APP_DEADLINE = Duration.ofSeconds(10);

  /** The packet as the app sees it. */
  public final PacketIn packet;

  /** Whether the packet is dropped unless the app ends this turn. */
  public final boolean failsClosed;

  final PacketOffer offer;
  final AppRuntime app;
  private final List<Action> actions = new ArrayList<>();
  private final List<Runnable> outputs = new ArrayList<>();
  private State state = State.OPEN;

  /** An app that decides later, because it runs in another process. */
  public interface Taker {
    /** Returns whether the app has subscribed to a packet. */
    boolean wants(PacketIn packet);

    /** Returns true if the app will end the turn, and false if it does not want the packet. */
    boolean take(Turn turn);
  }

  private enum State {
    OPEN,
    ENDED,
    /** The app was too slow, and the packet has gone on without it. */
    SKIPPED
  }

  Turn(PacketOffer offer, AppRuntime app) {
    this.offer = offer;
    this.app = app;
    this.packet = offer.seenBy(app);
    this.failsClosed = offer.awaits(app);
  }

  /**
   * Notes that the app wants to forward the packet.
   *
   * @param output does it, if the app wins
   */
  public void forward(List<Action> wanted, Runnable output) {
    synchronized (this) {
      if (state == State.OPEN && !wanted.isEmpty()) {
        actions.addAll(wanted);
        outputs.add(output);
      }
      if (state != State.ENDED) {
        return;
      }
    }
    output.run();
  }

  /**
   * Ends the turn, unless it has ended.
   *
   * @param isClaimed whether the app has decided. That drops the packet, unless the app has
   *     forwarded it. Otherwise, the app has no objection, and its outputs are copies
   */
  public void end(boolean isClaimed) {
    if (close(State.ENDED)) {
      // If the copies cannot be sent from here, the next master offers the packet again.
      if (!isClaimed && offer.canSendFor(app)) {
        send();
      }
      offer.answered(app);
      offer.continueAfter(this, isClaimed);
    }
  }

  /** Lets the packet go on without the app, because the app is too slow. */
  public void skip() {
    if (close(State.SKIPPED)) {
      app.passedBy.increment();
      offer.continueAfter(this, /* isClaimed= */ false);
    }
  }

  /** Drops the packet if the app fails closed, because its handler has thrown an exception. */
  void fail() {
    if (failsClosed && close(State.SKIPPED)) {
      offer.continueAfter(this, /* isClaimed= */ false);
    }
  }

  /** Offers the packet again from the start, because the app has been stopped or replaced. */
  public void restart() {
    if (close(State.SKIPPED)) {
      offer.startAgain();
    }
  }

  private synchronized boolean close(State end) {
    boolean wasOpen = state == State.OPEN;
    state = wasOpen ? end : state;
    return wasOpen;
  }

  /**
   * Returns whether the packet would go on without this app, in the switch or to a later app. Call
   * it when the turn begins.
   */
  public boolean isAwaited() {
    return offer.continuesAnyway()
        || offer.appsAfter(app).anyMatch(later -> later.wouldTake(packet));
  }

  /** Must be called only after the end. */
  List<Action> actions() {
    return actions;
  }

  void send() {
    outputs.forEach(Runnable::run);
  }
}
