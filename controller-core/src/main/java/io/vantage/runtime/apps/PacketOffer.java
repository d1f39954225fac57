package io.vantage.runtime.apps;

import com.google.common.collect.Lists;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.ReservedMetadata;
import io.vantage.model.text.ActionText;
import io.vantage.network.Composition;
import io.vantage.network.Composition.Flag;
import io.vantage.northbound.PacketKind;
import io.vantage.runtime.delivery.SwitchHandle;
import io.vantage.southbound.Cookies;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Takes one packet-in from app to app.
 *
 * <p>Each app of a user that wants the packet gets a {@link Turn}, whatever the others have
 * decided. If any of them drops the packet, it is dropped. Otherwise, the first that forwards it
 * wins. The built-in apps get only what is still undecided, until one of them has handled it.
 *
 * <p>A packet is also dropped if an app that {@linkplain FailClosed fails closed} has not answered
 * for it, whether that app is too slow or does not run at all.
 *
 * <p>One thread at a time uses an instance.
 */
final class PacketOffer {
  private static final Set<PacketKind> MAY_BE_FORWARDED =
      Set.of(PacketKind.ORDINARY, PacketKind.LLDP);

  final PacketIn packet;
  final SwitchHandle from;
  private final Apps apps;
  private final Source source;
  private Optional<Turn> winner = Optional.empty();
  private boolean isDropped;

  /** The {@linkplain AppStage#bit bits} of the apps that have dropped or forwarded the packet. */
  private long claimants;

  /** The apps that fail closed, and have yet to answer. */
  private final Set<String> awaited;

  /** The place from which the switch has sent the packet. */
  private enum Source {
    /** Several apps use the switch, and none of their rules has seen the packet yet. */
    BEFORE_APPS,
    OWN_TABLE,
    ELSEWHERE
  }

  PacketOffer(Apps apps, PacketIn packet, SwitchHandle from) {
    this.apps = apps;
    this.packet = packet;
    this.from = from;
    if (packet.table() == AppStage.HANDLERS.number()) {
      source = Source.BEFORE_APPS;
    } else {
      source =
          AppStage.isOwn(packet.table()) && packet.reason() == PacketIn.ACTION
              ? Source.OWN_TABLE
              : Source.ELSEWHERE;
    }
    apps.composer.watchers.copyUnlessSwitchDoes(packet, apps);
    awaited = appsThatFailClosed();
    // A replica that has just started does not know yet which apps fail closed.
    isDropped = isRequested() && !apps.hasCaughtUp();
  }

  private Set<String> appsThatFailClosed() {
    List<FailClosed.Guard> guards = apps.composer.failClosed.guards();
    if (guards.isEmpty() || !MAY_BE_FORWARDED.contains(PacketKind.of(packet))) {
      return Set.of();
    }
    PacketFields fields = new PacketFields(packet);
    Set<String> names = HashSet.newHashSet(guards.size());
    for (FailClosed.Guard guard : guards) {
      if (guard.filter().takes(packet.dpid(), fields) && isForApp(guard.table())) {
        names.add(guard.app());
      }
    }
    return names;
  }

  /** Returns whether the packet is dropped unless an app answers for it. */
  boolean awaits(AppRuntime app) {
    return awaited.contains(app.name);
  }

  /** Offers the packet to some apps. Must be called on the event loop of the switch. */
  void offerTo(List<AppRuntime> remaining) {
    for (AppRuntime app : remaining) {
      if (app.isBuiltIn() && !awaited.isEmpty()) {
        isDropped |= !Lists.transform(apps.after(app), later -> later.name).containsAll(awaited);
      }
      if (!isDue(app)) {
        if (app.isolated && !app.context.registrations.isClosed()) {
          answered(app); // This version has no handler for the packet.
        }
        continue;
      } else if (!app.isBuiltIn()) {
        if (app.offer(new Turn(this, app))) {
          return;
        }
      } else if ((app.forwards() && resumeBuiltInRequest())
          || app.handle(packet, app.context.reports.viewOf(from))) {
        return;
      }
    }
    finish();
  }

  private boolean isDue(AppRuntime app) {
    if (!app.wants(packet)) {
      return false;
    } else if (app.isBuiltIn()) {
      return !isDecided()
          && (source == Source.ELSEWHERE
              || (source == Source.OWN_TABLE
                  && !isRequested()
                  && sender(packet.table()).filter(Composition::asks).isPresent()));
    }
    return isForApp(app.table.number());
  }

  /** Returns whether the packet is meant for the handlers of the user's app with this table. */
  private boolean isForApp(Optional<Integer> table) {
    return switch (source) {
      case BEFORE_APPS -> hasBit(Composition.ASKED, table);
      case OWN_TABLE -> table.equals(Optional.of(packet.table()));
      case ELSEWHERE -> !hasBit(Composition.ASKED, table) && !isInTransit();
    };
  }

  private boolean isDecided() {
    return isDropped || winner.isPresent();
  }

  private boolean isRequested() {
    return packet.cookie() == PacketKind.REQUEST_COOKIE;
  }

  /**
   * Returns whether a built-in app is already forwarding the packet, and only lacks a rule for it.
   * The apps of users have had their turn where the packet entered the network.
   */
  private boolean isInTransit() {
    return (value(Field.METADATA) & TableLayout.RESUMED_BIT) != 0
        || ((packet.reason() == PacketIn.NO_MATCH
                || packet.table() == Stage.DESTINATIONS.ordinal()
                || packet.table() == Stage.FLOOD.ordinal())
            && apps.runs(Stage.DESTINATIONS.owner())
            && !apps.paths().isEntry(packet.receivedAt()));
  }

  private long value(Field field) {
    return PausedPackets.value(packet, field);
  }

  private boolean hasBit(Field register, Optional<Integer> table) {
    return value(register) != 0 && (value(register) & bitOf(table)) != 0;
  }

  private static long bitOf(Optional<Integer> table) {
    return table.map(AppStage::bit).orElse(0L);
  }

  /** Returns the stored rule of an app's table that sends the packet to the controller. */
  private Optional<FlowRule> sender(int table) {
    PacketFields fields = new PacketFields(packet);
    return apps.network.view().rules(packet.dpid()).inTable(table).stream()
        .map(FlowEntry::rule)
        .filter(rule -> fields.meets(rule.match()))
        .filter(rule ->
            rule.actions().stream()
                .anyMatch(action ->
                    action instanceof Action.Output output
                        && output.port() == PortNumbers.CONTROLLER))
        .findFirst();
  }

  /** Returns the packet as an app would get it if it ran alone. */
  PacketIn seenBy(AppRuntime app) {
    if (source == Source.ELSEWHERE
        && packet.context().fields().isEmpty()
        && !Cookies.isOfAnApp(packet.cookie())) {
      return packet;
    }
    int table = source == Source.BEFORE_APPS ? app.table.number().orElseThrow() : packet.table();
    long cookie =
        source == Source.BEFORE_APPS && hasBit(Composition.VISITED, app.table.number())
            ? sender(table).map(FlowRule::cookie).orElse(PacketIn.NO_COOKIE)
            : packet.cookie();
    return new PacketIn(
        packet.dpid(),
        packet.inPort(),
        packet.bufferId(),
        packet.reason(),
        table,
        Cookies.isOf(app.name, cookie) ? cookie & Cookies.MAX_OF_APP : cookie,
        visibleContext(packet),
        packet.data());
  }

  /** Returns the context of a packet without the registers that combine the apps. */
  static Match visibleContext(PacketIn packet) {
    return new Match(
        packet.context().fields().stream()
            .filter(each -> !ReservedMetadata.REGISTERS.contains(each.field()))
            .toList());
  }

  /** Returns the apps that are still to get the packet after one app. */
  Stream<AppRuntime> appsAfter(AppRuntime app) {
    return apps.after(app).stream().filter(this::isDue);
  }

  /** Returns whether the packet goes on even if no further app handles it. */
  boolean continuesAnyway() {
    return isRequested() || winner.isPresent();
  }

  /** Notes that an app has answered in time. */
  void answered(AppRuntime app) {
    if (!awaited.isEmpty()) {
      awaited.remove(app.name);
    }
  }

  /** Records what an app has decided, and goes on. May be called on any thread. */
  void continueAfter(Turn turn, boolean isClaimed) {
    if (isClaimed) {
      record(turn);
    }
    if (isDecided() && appsAfter(turn.app).findAny().isEmpty() && canFinishHere()) {
      finish();
      return;
    }
    from.onEventLoop(() -> {
      if (from.isActive()) {
        offerTo(apps.after(turn.app));
      } else {
        startAgain();
      }
    });
  }

  /** Returns whether this replica can still drop or forward the packet as the apps have decided. */
  private boolean canFinishHere() {
    return isDropped
        || (source == Source.BEFORE_APPS ? from.isActive() : canSendFor(winner.orElseThrow().app));
  }

  /**
   * Returns whether an app's outputs can reach the switch. On a former master, only those of a
   * remote app can, because they are sent by whichever replica is the master now.
   */
  boolean canSendFor(AppRuntime app) {
    return from.isActive() || app.isolation == Apps.Isolation.OTHER_PROCESS;
  }

  /** Delivers the packet again from the start, to the apps and the master that are current now. */
  void startAgain() {
    if (!isDropped) {
      apps.router.redeliver(packet);
    }
  }

  private void record(Turn turn) {
    claimants |= source == Source.BEFORE_APPS ? bitOf(turn.app.table.number()) : 0;
    if (turn.actions().isEmpty()) {
      isDropped = true;
    } else if (winner.isEmpty()) {
      winner = Optional.of(turn);
    } else if (!turn.actions().equals(winner.get().actions())
        && !apps.composer.conflicts.isKnown(winner.get().app.name, turn.app.name)) {
      apps.composer.conflicts.report(
          packet.dpid(),
          winner.get().app.name,
          describe(winner.get()),
          turn.app.name,
          describe(turn));
    }
  }

  private static String describe(Turn turn) {
    return "packet-out '" + ActionText.text(turn.actions()) + "'";
  }

  private void finish() {
    isDropped |= !awaited.isEmpty();
    if (source == Source.BEFORE_APPS) {
      resumeBeforeApps();
    } else if (isDropped) {
      from.packetOut(packet, List.of()); // frees the switch's buffer
    } else if (winner.isPresent()) {
      winner.get().send();
    } else if (source == Source.OWN_TABLE && isRequested()) {
      PausedPackets.resume(
          packet, from, /* state= */ 0, /* visited= */ 0, AppStage.bit(packet.table()));
    }
  }

  /**
   * Returns the packet to the switch, where the rules of all apps count and meter it, and may still
   * drop it. If a handler's decision stands, the switch says so, and {@link Apps#approve} sends it.
   */
  private void resumeBeforeApps() {
    long state = 0;
    if (isDropped) {
      state |= Flag.DROPPED.bit();
    } else if (winner.isPresent()) {
      state |=
          (long) winner.get().app.table.number().orElseThrow() << Composition.CLAIMANT.offset();
      state |= (long) apps.awaitApproval(winner.get()) << Composition.TICKET.offset();
    }
    // A handler comes before the lower priorities of its own app. But a rule that has sent it the
    // packet must still count it.
    long skipped = claimants & ~value(Composition.VISITED);
    PausedPackets.resume(packet, from, state, skipped, value(Composition.ASKED));
  }

  /** Returns false if no built-in app has requested the packet, or its switch cannot resume it. */
  private boolean resumeBuiltInRequest() {
    SwitchInfo sw =
        isRequested() ? apps.network.view().topology().switches().get(packet.dpid()) : null;
    if (sw == null || !sw.hasOvsExtensions()) {
      return false;
    }
    MatchField resumed = Field.METADATA.is(value(Field.METADATA) | TableLayout.RESUMED_BIT);
    if (packet.table() != Stage.FORWARDING.ordinal()) {
      int table = Math.min(packet.table(), sw.table(Stage.DESTINATIONS));
      return PausedPackets.resubmit(packet, from, table, List.of(resumed));
    }
    long state = Flag.HANDLED.bit() | (value(Composition.STATE) & Composition.WATCHED);
    return PausedPackets.resubmit(
        packet,
        from,
        packet.table(),
        List.of(resumed, Composition.STATE.is(state), Composition.VISITED.is(0xffff_ffffL)));
  }
}
