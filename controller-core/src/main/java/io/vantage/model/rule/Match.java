package io.vantage.model.rule;

import io.vantage.annotation.PublicApi;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The conditions that a packet must meet to match a rule. An empty match matches every packet.
 *
 * <p>A match is normalized, so that equivalent matches are equal. Each field occurs at most once,
 * in the order of {@link Field}, and conditions that match anything are dropped. The prerequisite
 * of every field must be present (OpenFlow 1.3, table 12). For example, {@code ip_dst} needs the
 * {@code eth_type} of its address family.
 */
@PublicApi
public record Match(List<MatchField> fields) {
  public static final Match ANY = new Match(List.of());

  public Match {
    List<MatchField> sorted = inOrder(List.copyOf(fields));
    boolean redundant = false;
    for (int i = 0; i < sorted.size(); i++) {
      MatchField field = sorted.get(i);
      if (i > 0 && sorted.get(i - 1).field() == field.field()) {
        throw new IllegalArgumentException(
            "two conditions on one field: " + sorted.get(i - 1) + " and " + field);
      }
      Optional<MatchField> missing = field.missingPrerequisite(sorted);
      if (missing.isPresent()) {
        throw new IllegalArgumentException(
            field
                + " needs "
                + missing.get()
                + ". Name the protocol too, as in ip,ip_dst=10.0.0.1 or tcp,tcp_dst=80");
      }
      redundant |= field.matchesAnything();
    }
    fields = redundant ? sorted.stream().filter(each -> !each.matchesAnything()).toList() : sorted;
  }

  /**
   * Sorts the fields. It avoids a copy if they are already sorted, because loading a snapshot
   * creates a match for every rule.
   */
  private static List<MatchField> inOrder(List<MatchField> fields) {
    for (int i = 1; i < fields.size(); i++) {
      if (fields.get(i - 1).field().compareTo(fields.get(i).field()) > 0) {
        return fields.stream().sorted(Comparator.comparing(MatchField::field)).toList();
      }
    }
    return fields;
  }

  public static Match of(MatchField... fields) {
    return new Match(List.of(fields));
  }

  /**
   * Returns this match with further conditions. The match must not have conditions on those fields
   * yet.
   */
  public Match and(MatchField... more) {
    List<MatchField> all = new ArrayList<>(fields);
    all.addAll(List.of(more));
    return new Match(all);
  }

  /** Returns whether a packet can meet both matches. */
  public boolean overlaps(Match other) {
    return fields.stream()
        .allMatch(mine -> other.get(mine.field()).map(mine::overlaps).orElse(true));
  }

  /** Returns whether every packet that meets another match also meets this one. */
  public boolean covers(Match other) {
    return fields.stream()
        .allMatch(mine -> other.get(mine.field()).filter(mine::covers).isPresent());
  }

  /** Returns the condition on a field, if there is one. */
  public Optional<MatchField> get(Field field) {
    return fields.stream().filter(each -> each.field() == field).findFirst();
  }
}
