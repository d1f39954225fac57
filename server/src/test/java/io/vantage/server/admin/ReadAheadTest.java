package io.vantage.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.vantage.model.DatapathId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReadAheadTest {
  private static final DatapathId SLOW = new DatapathId(50);

  private final List<DatapathId> all =
      LongStream.rangeClosed(1, 200).mapToObj(DatapathId::new).toList();
  private final List<Set<DatapathId>> reads = new ArrayList<>();
  private final ReadAhead<Long> reader =
      new ReadAhead<>(
          all,
          batch -> {
            reads.add(batch);
            return Maps.asMap(Sets.difference(batch, Set.of(SLOW)), DatapathId::value);
          },
          dpid -> {
            reads.add(Set.of(dpid));
            return dpid.value();
          });

  @Test
  void shouldReadOnlyTheSwitchesOfAShortPath() {
    all.subList(0, ReadAhead.SINGLE_READS).forEach(reader::of);

    assertThat(reads).hasSize(ReadAhead.SINGLE_READS).allMatch(read -> read.size() == 1);
  }

  @Test
  void shouldNeedFewRoundTripsForAllSwitchesInAnyOrder() {
    assertThat(all.reversed()).allMatch(dpid -> reader.of(dpid) == dpid.value());

    assertThat(reads).hasSizeLessThan(ReadAhead.SINGLE_READS + 3 * all.size() / ReadAhead.BATCH);
    assertThat(reads.stream().mapToInt(Set::size).sum())
        .as("all, and the slow one again")
        .isEqualTo(201);
  }
}
