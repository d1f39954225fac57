package io.vantage.model.layout;

/**
 * Declares the tables that combine the apps of users (ADR 65). They lie between {@link
 * Stage#FORWARDING} and {@link Stage#SOURCES} on a packet's way, whatever their numbers are.
 *
 * <p>Each app also has a table of its own, from {@link #FIRST_OWN} on.
 */
public enum AppStage {
  /** Finds the apps whose handlers want a packet. */
  REQUESTS,
  /** Sends the packet to these handlers, before any app's rules see it. */
  HANDLERS,
  /** Applies the meters of all apps, after they have counted and copied the packet. */
  METERS,
  /** Lets the remaining apps see a packet, before a rule forwards it. */
  DEFER,
  /** Leads to the table of the next app that has not seen the packet. */
  NEXT_APP,
  /** Drops the packet, forwards it, or leaves it to the built-in apps. */
  VERDICT,
  /** Lets only the winning rule forward the packet. */
  WINNER;

  public static final int FIRST_OWN = 20;

  /** A register has one bit for each app. */
  public static final int MAX_APPS = Integer.SIZE;

  /** The tables of apps from this one on are visited by {@link #VERDICT}. */
  public static final int FIRST_YIELDING = FIRST_OWN + MAX_APPS - 2;

  /** The first table that an app's rule can go to, for a pipeline of the app's own. */
  public static final int FIRST_OF_PIPELINES = 60;

  /** Open vSwitch has 254 tables, and the last one belongs to the segments. */
  public static final int TABLES_NEEDED = 254;

  private static final int FIRST = 246;

  /** Returns the number of this table. */
  public int number() {
    return FIRST + ordinal();
  }

  /** Returns whether a table is one of those that are given to single apps. */
  public static boolean isOwn(int table) {
    return table >= FIRST_OWN && table < FIRST_OWN + MAX_APPS;
  }

  /** Returns whether a table is for an app that sees only the packets which the others leave. */
  public static boolean yields(int table) {
    return isOwn(table) && table >= FIRST_YIELDING;
  }

  /** Returns whether a table is one of these constants. */
  public static boolean combines(int table) {
    return table >= REQUESTS.number() && table <= WINNER.number();
  }

  /** Returns the number in which only the bit for an app's table is set. */
  public static long bit(int table) {
    return 1L << (table - FIRST_OWN);
  }
}
