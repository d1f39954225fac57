package io.vantage.apps.forwarding;

import com.google.auto.service.AutoService;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import java.util.Optional;

/**
 * Connects hosts over shortest paths.
 *
 * <p>A packet that reaches the controller is sent out of the next port of its path, on the switch
 * that it came from. So the packet travels hop by hop, passes the flow tables of each switch on its
 * path, and never waits for a commit. Meanwhile the rules of its path are committed in both
 * directions, and they carry all later packets. Broadcasts, multicast and packets for unknown hosts
 * are flooded along the spanning tree. See ADR 7.
 */
@AutoService(App.class)
public final class Forwarding implements App {
  public static final String NAME = "forwarding";

  /**
   * The settings of the app.
   *
   * @param multipath whether the connections between two hosts are spread over all shortest paths
   *     between them (ECMP)
   */
  public record Settings(boolean multipath) {
    static final Settings DEFAULT = new Settings(false);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean isFallbackPacketHandler() {
    return true;
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(AppContext context) {
    new Forwarder(context).start();
  }
}
