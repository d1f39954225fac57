package io.vantage.model;

import com.google.common.collect.Comparators;
import java.util.Comparator;

/** The identity of a flow rule: a switch holds at most one rule per key (OpenFlow 1.3, 6.4). */
public record FlowKey(DatapathId dpid, int table, int priority, Match match)
    implements DesiredKey, Comparable<FlowKey> {
  private static final Comparator<MatchField> FIELDS =
      Comparator.comparing(MatchField::field)
          .thenComparingLong(MatchField::high)
          .thenComparingLong(MatchField::value)
          .thenComparingLong(MatchField::highMask)
          .thenComparingLong(MatchField::mask);

  private static final Comparator<FlowKey> ORDER =
      Comparator.comparing(FlowKey::dpid)
          .thenComparingInt(FlowKey::table)
          .thenComparingInt(FlowKey::priority)
          .thenComparing(key -> key.match.fields(), Comparators.lexicographical(FIELDS));

  /** Any order would do: it keeps hash maps fast when a sender chooses keys that collide. */
  @Override
  public int compareTo(FlowKey other) {
    return ORDER.compare(this, other);
  }

  /** Written out: the generated method is slow until fully compiled, as when a snapshot loads. */
  @Override
  public int hashCode() {
    int hash = 1;
    for (int i = 0; i < match.fields().size(); i++) {
      hash = 31 * hash + match.fields().get(i).hashCode();
    }
    return 31 * (31 * (31 * dpid.hashCode() + table) + priority) + hash;
  }
}
