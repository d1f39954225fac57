package io.vantage.model.rule;

import com.google.common.collect.Comparators;
import io.vantage.annotation.PublicApi;
import io.vantage.model.DatapathId;
import java.util.Comparator;

/** Identifies a flow rule. A switch holds at most one rule per key (OpenFlow 1.3, section 6.4). */
@PublicApi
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

  /**
   * Compares keys in an arbitrary but fixed order. Being comparable keeps hash maps fast if an
   * attacker chooses keys with the same hash code.
   */
  @Override
  public int compareTo(FlowKey other) {
    return ORDER.compare(this, other);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof FlowKey key
        && table == key.table
        && priority == key.priority
        && dpid.value() == key.dpid.value()
        && (match == key.match || match.fields().equals(key.match.fields()));
  }

  /**
   * Returns the hash code. This method is written by hand, because the generated method is slow
   * until the JIT has compiled it, for example while a snapshot is loaded.
   */
  @Override
  public int hashCode() {
    int hash = 1;
    for (int i = 0; i < match.fields().size(); i++) {
      hash = 31 * hash + match.fields().get(i).hashCode();
    }
    return 31 * (31 * (31 * dpid.hashCode() + table) + priority) + hash;
  }
}
