package io.vantage.network;

import com.google.common.collect.Iterables;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The desired rules of one switch after one command, by key, table, owner, state and {@link
 * RuleTrait}. Immutable.
 *
 * <p>Each selection is sorted by table, descending priority and revision. Making one and asking for
 * its size visit no rule, so a reader pays only for the rules that it reads.
 */
public final class RuleIndex implements EntryTable<FlowKey, FlowEntry, RuleIndex> {
  private static final Comparator<FlowEntry> ORDER = RuleIndex::compare;
  private static final TreePMap<FlowEntry, FlowEntry> NO_ENTRIES = TreePMap.empty(ORDER);

  public static final RuleIndex EMPTY =
      new RuleIndex(
          TreePMap.<Hashed, FlowEntry>empty(),
          TreePMap.empty(),
          TreePMap.empty(),
          TreePMap.empty());

  private final TreePMap<Hashed, FlowEntry> byKey;
  private final TreePMap<Part, TreePMap<FlowEntry, FlowEntry>> parts;
  private final TreePMap<Long, FlowEntry> notAdded;
  private final TreePMap<RuleTrait, TreePMap<FlowEntry, FlowEntry>> byTrait;

  /** Names the rules that one owner has in one table. */
  public record Part(int table, String owner) implements Comparable<Part> {
    static Part of(FlowEntry entry) {
      return new Part(entry.rule().table(), entry.rule().owner());
    }

    @Override
    public int compareTo(Part other) {
      return table == other.table ? owner.compareTo(other.owner) : table - other.table;
    }
  }

  /** Comparing hashes is quick, and comparing equal ones by key keeps collisions harmless. */
  private record Hashed(int hash, FlowKey key) implements Comparable<Hashed> {
    Hashed(FlowKey key) {
      this(key.hashCode(), key);
    }

    @Override
    public int compareTo(Hashed other) {
      if (hash != other.hash) {
        return Integer.compare(hash, other.hash);
      }
      return key.equals(other.key) ? 0 : key.compareTo(other.key);
    }
  }

  private RuleIndex(
      TreePMap<Hashed, FlowEntry> byKey,
      TreePMap<Part, TreePMap<FlowEntry, FlowEntry>> parts,
      TreePMap<Long, FlowEntry> notAdded,
      TreePMap<RuleTrait, TreePMap<FlowEntry, FlowEntry>> byTrait) {
    this.byTrait = byTrait;
    this.byKey = byKey;
    this.parts = parts;
    this.notAdded = notAdded;
  }

  private static int compare(FlowEntry one, FlowEntry other) {
    FlowRule first = one.rule();
    FlowRule second = other.rule();
    if (first.table() != second.table()) {
      return first.table() - second.table();
    } else if (first.priority() != second.priority()) {
      return second.priority() - first.priority();
    } else if (one.revision() != other.revision()) {
      return Long.compare(one.revision(), other.revision());
    }
    return first == second ? 0 : first.key().compareTo(second.key());
  }

  @Override
  public Optional<FlowEntry> get(FlowKey key) {
    return Optional.ofNullable(byKey.get(new Hashed(key)));
  }

  public int size() {
    return byKey.size();
  }

  @Override
  public Collection<FlowEntry> all() {
    return select(any -> true);
  }

  public Collection<FlowEntry> ownedBy(String owner) {
    return select(part -> part.owner.equals(owner));
  }

  public Collection<FlowEntry> inTable(int table) {
    return select(part -> part.table == table);
  }

  public Collection<FlowEntry> having(RuleTrait trait) {
    return byTrait.getOrDefault(trait, NO_ENTRIES).values();
  }

  /** Returns the rules that are pending or have failed, by revision. No two rules share one. */
  public Collection<FlowEntry> notAdded() {
    return notAdded.values();
  }

  public Collection<FlowEntry> notAdded(long firstRevision, long lastRevision) {
    return notAdded.subMap(firstRevision, true, lastRevision, true).values();
  }

  /** Returns whether a revision is the pending removal of a rule. */
  public boolean isRemoval(long revision) {
    FlowEntry entry = notAdded.get(revision);
    return entry != null && entry.state() == FlowState.PENDING_REMOVE;
  }

  public Collection<FlowEntry> select(Predicate<Part> isWanted) {
    Map<Integer, List<Collection<FlowEntry>>> byTable = new TreeMap<>();
    int size = 0;
    for (Map.Entry<Part, TreePMap<FlowEntry, FlowEntry>> part : parts.entrySet()) {
      if (isWanted.test(part.getKey())) {
        size += part.getValue().size();
        byTable
            .computeIfAbsent(part.getKey().table, _ -> new ArrayList<>())
            .add(part.getValue().values());
      }
    }
    return new Selection<>(
        Iterables.concat(
            Iterables.transform(
                byTable.values(),
                owners ->
                    owners.size() == 1 ? owners.getFirst() : Iterables.mergeSorted(owners, ORDER))),
        size);
  }

  /** Returns the rules of some parts that are in one state. It visits the {@link #notAdded}. */
  public Collection<FlowEntry> select(Predicate<Part> isWanted, FlowState state) {
    List<FlowEntry> others =
        notAdded().stream().filter(entry -> isWanted.test(Part.of(entry))).toList();
    if (state != FlowState.ADDED) {
      return others.stream().filter(entry -> entry.state() == state).sorted(ORDER).toList();
    }
    Collection<FlowEntry> all = select(isWanted);
    return new Selection<>(
        Iterables.filter(all, entry -> entry.state() == state), all.size() - others.size());
  }

  /** Returns the rules of one owner within a range of priorities, in all tables. */
  public List<FlowEntry> ownedBy(String owner, int lowestPriority, int highestPriority) {
    List<FlowEntry> found = new ArrayList<>();
    parts.forEach((part, entries) -> {
      if (part.owner.equals(owner)) {
        FlowEntry any = entries.firstKey();
        FlowRule highest = any.rule().toBuilder().priority(highestPriority).build();
        FlowEntry start = new FlowEntry(highest, any.state(), any.cause(), any.reason(), -1);
        entries.tailMap(start).values().stream()
            .takeWhile(entry -> entry.rule().priority() >= lowestPriority)
            .forEach(found::add);
      }
    });
    return found;
  }

  /** Returns whether an owner's rules are those of another index. It visits none of them. */
  public boolean sharesRulesWith(RuleIndex other, String owner) {
    return this == other || (isPartOf(other, owner) && other.isPartOf(this, owner));
  }

  private boolean isPartOf(RuleIndex other, String owner) {
    for (Map.Entry<Part, TreePMap<FlowEntry, FlowEntry>> part : parts.entrySet()) {
      if (part.getKey().owner.equals(owner) && other.parts.get(part.getKey()) != part.getValue()) {
        return false;
      }
    }
    return true;
  }

  /** Returns an event for each rule that differs from an older index. */
  public Stream<NetworkEvent> changesSince(RuleIndex older) {
    return this == older
        ? Stream.empty()
        : Stream.concat(
            older.byKey.entrySet().stream()
                .filter(old -> !byKey.containsKey(old.getKey()))
                .map(old ->
                    new NetworkEvent.FlowChanged(NetworkEvent.Change.REMOVED, old.getValue())),
            byKey.entrySet().stream()
                .filter(now -> !now.getValue().equals(older.byKey.get(now.getKey())))
                .map(Map.Entry::getValue)
                .sorted(Comparator.comparingLong(FlowEntry::revision))
                .map(now -> new NetworkEvent.FlowChanged(NetworkEvent.Change.PUT, now)));
  }

  @Override
  public RuleIndex with(FlowKey key, FlowEntry entry) {
    Hashed hashed = new Hashed(key);
    FlowEntry old = byKey.get(hashed);
    Part part = Part.of(entry);
    boolean keepsPlace = old == null || (part.equals(Part.of(old)) && compare(old, entry) == 0);
    var others = keepsPlace ? parts : partsWithout(old);
    var stillNotAdded = old == null ? notAdded : notAddedWithout(old);
    var traits = old == null ? byTrait : traitsWithout(old);
    for (RuleTrait trait : RuleTrait.of(entry.rule())) {
      traits = traits.plus(trait, traits.getOrDefault(trait, NO_ENTRIES).plus(entry, entry));
    }
    return new RuleIndex(
        byKey.plus(hashed, entry),
        others.plus(part, others.getOrDefault(part, NO_ENTRIES).plus(entry, entry)),
        entry.state() == FlowState.ADDED
            ? stillNotAdded
            : stillNotAdded.plus(entry.revision(), entry),
        traits);
  }

  @Override
  public RuleIndex without(FlowKey key) {
    Hashed hashed = new Hashed(key);
    FlowEntry old = byKey.get(hashed);
    return old == null
        ? this
        : new RuleIndex(
            byKey.minus(hashed), partsWithout(old), notAddedWithout(old), traitsWithout(old));
  }

  private TreePMap<Part, TreePMap<FlowEntry, FlowEntry>> partsWithout(FlowEntry entry) {
    Part part = Part.of(entry);
    TreePMap<FlowEntry, FlowEntry> rest = parts.get(part).minus(entry);
    return rest.isEmpty() ? parts.minus(part) : parts.plus(part, rest);
  }

  private TreePMap<RuleTrait, TreePMap<FlowEntry, FlowEntry>> traitsWithout(FlowEntry entry) {
    var traits = byTrait;
    for (RuleTrait trait : RuleTrait.of(entry.rule())) {
      traits = traits.plus(trait, traits.get(trait).minus(entry));
    }
    return traits;
  }

  private TreePMap<Long, FlowEntry> notAddedWithout(FlowEntry entry) {
    return entry.state() == FlowState.ADDED ? notAdded : notAdded.minus(entry.revision());
  }
}
