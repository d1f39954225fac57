package io.vantage.devtools.faults;

import java.util.Locale;
import java.util.SplittableRandom;

/**
 * A fault in the cluster or the network.
 *
 * @param atMillis time since the load began
 * @param one number of the affected replica or switch, modulo their count
 * @param other number of a second one, where two are involved
 * @param millis how long it lasts, if it ends by itself
 */
record Fault(long atMillis, Kind kind, int one, int other, long millis) {
  /** The kinds of faults. */
  enum Kind {
    /** A process is killed and restarts with its files. */
    KILL,
    /** The same happens to the leader of a partition. */
    KILL_LEADER,
    /** A process is killed and restarts with an empty disk. */
    WIPE,
    /** A process is killed, and a bit of its stored snapshot has flipped when it restarts. */
    DAMAGE,
    /** A machine loses its power, and with it all data that was not flushed. */
    LOSE_POWER,
    /** All machines lose their power at once. */
    BLACKOUT,
    /** The link between two replicas is cut. */
    CUT,
    /** A replica is cut off from all others. */
    ISOLATE,
    /** The links of a replica have little bandwidth: messages queue. */
    NARROW,
    /** All cuts end. */
    HEAL,
    /** A replica requests a leadership transfer. */
    TRANSFER,
    /** The same, while the disk of the leader hangs. */
    SLOW_TRANSFER,
    /** A process freezes, as in a long garbage collection. */
    FREEZE,
    /** Other processes take most of a replica's cores. */
    CONTEND,
    /** The wall clock of a replica is changed. */
    SET_CLOCK,
    /** The clocks of a replica drift, by at most a twentieth. */
    DRIFT,
    /** The disk of a replica is slow. */
    SLOW_DISK,
    /** The disk of a replica is full for a while. */
    FULL_DISK,
    /** A few flushes to the disk of a replica fail. */
    FAILING_DISK,
    /** A replica restarts with what its disk held some seconds ago. */
    ROLL_BACK,
    /** The directory of a running replica is deleted. */
    VANISH,
    /** A new replica joins; like the next two, this is often interrupted. */
    ADD_MEMBER,
    /** A replica is removed. */
    REMOVE_MEMBER,
    /** A new replica joins in place of another one. */
    REPLACE_MEMBER,
    /** A replica takes a backup, often while a switch moves. */
    BACKUP,
    /** A replica restores a backup, which changes some rules, state and configuration. */
    RESTORE,
    /** A partition is added, often while a leader dies, and a switch moves there. */
    ADD_PARTITION,
    /** A switch loses its rules and reconnects. */
    RESTART_SWITCH,
    /** A cable between two switches is unplugged, and plugged in again. */
    PULL_CABLE,
    /** A switch makes only 50 changes a second. */
    SLOW_SWITCH,
    /** A switch answers barriers three seconds late. */
    LATE_BARRIERS,
    /** A switch reads nothing for a while, and then all of it. */
    DEAF_SWITCH,
    /** A switch throws out the rules, groups and meters that it has just confirmed. */
    FORGETFUL_SWITCH,
    /** A cable carries nothing, in one direction or both, although its ports are up. */
    SILENT_LINK,
    /** A port, or both ends of a cable, go down and up again and again. */
    FLAP,
    /** A host moves to another switch. */
    MOVE_HOST,
    /** A switch moves to another partition. */
    MOVE_SWITCH;

    String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private static final long SHORT = 4_000;

  /** Long enough for requests to time out and be given up. */
  private static final long LONG = 12_000;

  static Fault draw(SplittableRandom random, long untilMillis) {
    Kind[] kinds = Kind.values();
    return new Fault(
        random.nextLong(untilMillis),
        kinds[random.nextInt(kinds.length)],
        random.nextInt(1000),
        random.nextInt(1000),
        random.nextLong(random.nextInt(6) == 0 ? LONG : SHORT));
  }
}
