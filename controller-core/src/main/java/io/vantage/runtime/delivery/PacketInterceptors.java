package io.vantage.runtime.delivery;

import io.vantage.concurrent.WarningLimiter;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.network.NetworkView;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.Switch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Calls the interceptors that apps have registered, in the order of their registration.
 * Thread-safe.
 */
public final class PacketInterceptors {
  private static final Action RESUBMIT = new Action.Output(PortNumbers.TABLE);

  private final List<PacketInterceptor> all = new CopyOnWriteArrayList<>();
  private final WarningLimiter failures =
      new WarningLimiter(
          LoggerFactory.getLogger(PacketInterceptors.class), 1, Duration.ofMinutes(1));

  /** Adds an interceptor until the subscription is closed. */
  public NetworkView.Subscription add(PacketInterceptor interceptor) {
    all.add(interceptor);
    return () -> all.remove(interceptor);
  }

  /** Returns whether an interceptor has handled the packet. */
  public boolean onPacketIn(PacketIn packet, Switch from) {
    for (PacketInterceptor interceptor : all) {
      try {
        if (interceptor.onPacketIn(packet, from)) {
          return true;
        }
      } catch (RuntimeException e) {
        failures.warn("an interceptor failed on a packet-in", e);
      }
    }
    return false;
  }

  /**
   * Returns the actions to apply to a packet-out. Returns empty if an interceptor has failed, and
   * the frame must then be dropped.
   */
  Optional<List<Action>> onPacketOut(
      DatapathId dpid, int inPort, byte[] frame, List<Action> actions) {
    List<Action> allowed = actions;
    try {
      for (PacketInterceptor interceptor : all) {
        allowed = interceptor.onPacketOut(dpid, inPort, frame, allowed);
      }
      for (PacketInterceptor interceptor : all) {
        List<Action> copies = interceptor.copies(dpid, frame);
        // A frame that is sent through the flow tables again needs no copies here, because the
        // mirror rules copy it.
        if (!copies.isEmpty() && !allowed.isEmpty() && !allowed.contains(RESUBMIT)) {
          allowed = Stream.concat(copies.stream(), allowed.stream()).toList();
        }
      }
    } catch (RuntimeException e) {
      failures.warn("an interceptor failed on a packet-out", e);
      return Optional.empty();
    }
    return Optional.of(allowed);
  }
}
