package io.vantage.runtime.apps;

import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Field;
import io.vantage.network.NetworkView;
import io.vantage.northbound.PacketKind;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Passes copies of packets to the apps that watch them. No packet waits for that. Thread-safe. */
public final class Watchers {
  private record Watcher(AppRuntime app, Consumer<PacketIn> consumer) {}

  private final List<Watcher> all = new CopyOnWriteArrayList<>();

  Watchers() {}

  NetworkView.Subscription add(AppRuntime app, Consumer<PacketIn> consumer) {
    Watcher watcher = new Watcher(app, consumer);
    all.add(watcher);
    return () -> all.remove(watcher);
  }

  /** Returns whether a packet-in is a copy that its switch has made for the watchers. */
  public static boolean isCopy(PacketIn packet) {
    return packet.table() == AppStage.NEXT_APP.number();
  }

  /** Gives each watcher a copy of its own. */
  public void copy(PacketIn packet) {
    for (Watcher watcher : all) {
      watcher.app.watch(
          watcher.consumer,
          new PacketIn(
              packet.dpid(),
              packet.inPort(),
              PacketIn.NO_BUFFER,
              PacketIn.ACTION,
              0,
              PacketIn.NO_COOKIE,
              PacketOffer.visibleContext(packet),
              packet.data().clone()));
    }
  }

  /**
   * Copies a packet-in that its switch cannot copy. That holds for LLDP, which passes no table of
   * an app, and for all packets of a switch without such tables.
   */
  void copyUnlessSwitchDoes(PacketIn packet, Apps apps) {
    if (all.isEmpty()) {
      return;
    }
    PacketKind kind = PacketKind.of(packet);
    SwitchInfo sw = apps.network.view().topology().switches().get(packet.dpid());
    boolean isNew = (PausedPackets.value(packet, Field.METADATA) & TableLayout.RESUMED_BIT) == 0;
    if ((kind == PacketKind.LLDP
            || (kind == PacketKind.ORDINARY && sw != null && !sw.hasAppTables() && isNew))
        && apps.paths().isEntry(packet.receivedAt())) {
      copy(packet);
    }
  }
}
