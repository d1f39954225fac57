package io.vantage.devtools.faults;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A fault that is injected into the cluster or the network.
 *
 * @param atMillis the time since the load began
 * @param trigger if present, the fault waits from that time on until a replica is in this situation
 * @param one the number of the affected replica or switch, modulo their count
 * @param other the number of a second replica or switch, or a random parameter of the fault
 * @param millis the duration, if the fault ends by itself
 */
record Fault(
    long atMillis, Optional<RareSituation> trigger, Kind kind, int one, int other, long millis) {
  /** The kinds of faults. */
  enum Kind {
    /** A process is killed and restarts with its files. */
    KILL,
    /** The leader of a partition is killed and restarts with its files. */
    KILL_LEADER,
    /** A process is killed and restarts with an empty disk. */
    WIPE,
    /**
     * A process is killed and restarts with {@link FileDamage}. Sometimes all others restart too,
     * so that none remembers what it had.
     */
    DAMAGE_FILE,
    /** A machine loses power, and with it all data that was not flushed. */
    LOSE_POWER,
    /** All machines lose power at the same time. */
    BLACKOUT,
    /** The link between two replicas is cut. */
    CUT,
    /** A replica is cut off from all others. */
    ISOLATE,
    /** The leader of a partition is cut off from all others. */
    ISOLATE_LEADER,
    /** Two replicas are cut off from the others, but not from each other. */
    SPLIT,
    /** Requests or responses are lost, in one direction only. */
    ONE_WAY_LOSS,
    /** Messages are held up, and arrive after newer ones. */
    DELAY,
    /** The links of a replica have so little bandwidth that messages queue up. */
    LOW_BANDWIDTH,
    /** A replica requests a leader transfer. */
    TRANSFER,
    /** One or two replicas try to replace a leader without its help. */
    TAKEOVER,
    /** The disk of a replica does not finish its flushes for a while. */
    HANGING_DISK,
    /** A process freezes, as in a long garbage collection. */
    FREEZE,
    /** Other processes take most of a replica's cores. */
    CPU_CONTENTION,
    /** The wall clock of a replica is changed. */
    SET_CLOCK,
    /** The clocks of a replica drift by up to 5 %. */
    DRIFT,
    /** The disk of a replica is slow. */
    SLOW_DISK,
    /** The disk of a replica is full for a while. */
    FULL_DISK,
    /** A few flushes to the disk of a replica fail. */
    FAILING_DISK,
    /** A replica restarts with the contents that its disk had a few seconds ago. */
    ROLL_BACK,
    /** The directory of a running replica is deleted. */
    DELETE_DIRECTORY,
    /** A new replica joins. Changes of the membership are sometimes cancelled. */
    ADD_REPLICA,
    /** A replica is removed. */
    REMOVE_REPLICA,
    /** A new replica replaces another one. */
    REPLACE_REPLICA,

    // The remaining kinds need whole controllers.

    /** A replica takes a backup, often while a switch moves. */
    BACKUP,
    /** A replica restores a backup, which changes some rules, state and configuration. */
    RESTORE,
    /** A partition is added, often while a leader dies, and a switch moves to it. */
    ADD_PARTITION,
    /** A switch loses its rules and reconnects. */
    RESTART_SWITCH,
    /** A replica is silently cut off from the switches, but not from the other replicas. */
    CUT_CONTROL,
    /** A cable between two switches is unplugged, and plugged in again. */
    PULL_CABLE,
    /** A switch makes only 50 changes a second. */
    SLOW_SWITCH,
    /** A switch answers barriers three seconds late. */
    LATE_BARRIERS,
    /** A switch stops reading for a while, and then processes the backlog. */
    STALLED_SWITCH,
    /** A switch drops the rules, groups and meters that it has just confirmed. */
    SWITCH_DROPS_RULES,
    /** A link drops all frames in one or both directions, although its ports are up. */
    SILENT_LINK,
    /** A port, or both ports of a link, go down and up repeatedly. */
    FLAP,
    /** A host moves to another switch. */
    MOVE_HOST,
    /** A switch moves to another partition, often while the old or the new one has trouble. */
    MOVE_SWITCH,
    /** A client tries to write nonsense into the maps of the controller and its apps. */
    WRITE_FOREIGN_MAPS,
    /** An installed app is stopped, a replica freezes, and the app is started again. */
    RESTART_APP;

    /** Returns the kinds that can happen in a layer. */
    static List<Kind> of(Plan.Layer layer) {
      List<Kind> all = List.of(values());
      return layer == Plan.Layer.RAFT ? all.subList(0, all.indexOf(BACKUP)) : all;
    }

    /** Returns whether a message can be handled much later because of this fault. */
    boolean delaysMessages() {
      return Set.of(
              DELAY, LOW_BANDWIDTH, HANGING_DISK, FREEZE, SLOW_DISK, CPU_CONTENTION, RESTART_APP)
          .contains(this);
    }

    String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /** Creates a fault that happens at its time, whatever the situation. */
  Fault(long atMillis, Kind kind, int one, int other, long millis) {
    this(atMillis, Optional.empty(), kind, one, other, millis);
  }

  Fault withKind(Kind newKind) {
    return new Fault(atMillis, trigger, newKind, one, other, millis);
  }

  Fault withOne(int newOne) {
    return new Fault(atMillis, trigger, kind, newOne, other, millis);
  }

  Fault withMillis(long newMillis) {
    return new Fault(atMillis, trigger, kind, one, other, newMillis);
  }
}
