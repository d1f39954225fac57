package io.vantage.network;

import static java.util.Comparator.comparingInt;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.text.MatchText;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The indexes give the same answers as a scan of all rules. */
class RuleIndexTest {
  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static Match match(Random random) {
    return MatchText.parse(
        pick(random, List.of("", "in_port=1,", "in_port=2,"))
            + pick(
                random,
                List.of(
                    "arp",
                    "tcp,tcp_dst=%d/0x%x".formatted(random.nextInt(2) * 8, 8 | random.nextInt(8)),
                    "ip,ip_dst=10.0.%d.0/%d"
                        .formatted(random.nextInt(2) * 128, 17 + random.nextInt(3)),
                    "ipv6,ipv6_dst=fd0%d::/%d"
                        .formatted(random.nextInt(2), 16 + 60 * random.nextInt(2)))));
  }

  private static FlowEntry entry(Random random, long revision) {
    FlowRule rule =
        FlowRule.on(new DatapathId(1))
            .table(random.nextInt(3))
            .priority(random.nextInt(2))
            .match(match(random))
            .actions(pick(random, List.of(new Action.ToGroup(1), new Action.Output(1))))
            .owner(pick(random, List.of("a", "b", "c")))
            .build();
    return new FlowEntry(
        rule, pick(random, List.of(FlowState.values())), FailureCause.NONE, "", revision);
  }

  private static void assertSelects(
      Collection<FlowEntry> selected, Map<FlowKey, FlowEntry> model, Predicate<FlowEntry> filter) {
    List<FlowEntry> expected =
        model.values().stream()
            .filter(filter)
            .sorted(
                comparingInt((FlowEntry entry) -> entry.rule().table())
                    .thenComparingInt(entry -> -entry.rule().priority())
                    .thenComparingLong(FlowEntry::revision))
            .toList();
    assertThat(List.copyOf(selected)).isEqualTo(expected);
    assertThat(selected.size()).isEqualTo(expected.size());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void shouldSelectAsAScanDoesAndLeaveEarlierVersionsAlone(long seed) {
    Random random = new Random(seed);
    Map<FlowKey, FlowEntry> model = new HashMap<>();
    RuleIndex index = RuleIndex.EMPTY;
    for (int revision = 1; revision <= 400; revision++) {
      FlowEntry drawn = entry(random, revision);
      FlowKey key = drawn.rule().key();
      FlowEntry old = model.getOrDefault(key, drawn);
      FlowEntry reported =
          new FlowEntry(old.rule(), drawn.state(), old.cause(), "", old.revision());
      Optional<FlowEntry> next =
          pick(random, List.of(Optional.of(drawn), Optional.of(reported), Optional.empty()));
      RuleIndex before = index;

      index = next.isPresent() ? index.with(key, next.get()) : index.without(key);

      assertSelects(before.all(), model, any -> true);
      model.compute(key, (_, _) -> next.orElse(null));
      assertThat(index.get(key)).isEqualTo(next);
      assertThat(index.size()).isEqualTo(model.size());
      assertSelects(index.inTable(1), model, entry -> entry.rule().table() == 1);
      assertSelects(index.ownedBy("b"), model, entry -> entry.rule().owner().equals("b"));
      assertSelects(
          index.ownedBy("b", 0, 0),
          model,
          entry -> entry.rule().owner().equals("b") && entry.rule().priority() == 0);
      assertSelects(
          index.having(RuleTrait.USES_GROUP),
          model,
          entry -> entry.rule().actions().contains(new Action.ToGroup(1)));
      assertThat(index.sharesRulesWith(before, "b"))
          .isIn(false, List.copyOf(index.ownedBy("b")).equals(List.copyOf(before.ownedBy("b"))));
      assertThat(List.copyOf(index.notAdded(10, 300)))
          .isEqualTo(
              model.values().stream()
                  .filter(entry ->
                      entry.state() != FlowState.ADDED
                          && entry.revision() >= 10
                          && entry.revision() <= 300)
                  .sorted(Comparator.comparingLong(FlowEntry::revision))
                  .toList());
      assertSelects(
          index.select(part -> part.table() > 0, drawn.state()),
          model,
          entry -> entry.rule().table() > 0 && entry.state() == drawn.state());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void shouldFindTheOverlapsThatAScanFinds(long seed) {
    Random random = new Random(seed);
    List<FlowEntry> rules = random.longs(60).mapToObj(revision -> entry(random, revision)).toList();
    OverlapSearch search = new OverlapSearch(rules);

    Stream.generate(() -> match(random))
        .limit(100)
        .forEach(match ->
            assertThat(search.overlapping(match))
                .containsExactlyInAnyOrderElementsOf(
                    rules.stream().filter(entry -> entry.rule().match().overlaps(match)).toList()));
  }
}
