package io.vantage.testbed.experiment.report;

import com.google.common.collect.Collections2;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.elector.SeerStatus;
import io.vantage.seer.paper.NoveltyDetector;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.ExperimentFile;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.experiment.report.Charts.Bar;
import io.vantage.testbed.experiment.run.ExperimentResult;
import io.vantage.testbed.experiment.run.Run;
import io.vantage.testbed.experiment.run.RunQueue;
import io.vantage.testbed.experiment.run.SimulatedTestbed;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.TaskCosts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.math3.stat.StatUtils;

/**
 * Repeats the evaluation of the SEER paper (arXiv 2104.01355, sections IV and V) in simulation. As
 * in the paper, there is one partition and a client beside each replica.
 */
public final class PaperFigures {
  private static final List<String> PREDICTORS = List.of("seer-en", "seer-ols", "seer-ann");
  private static final List<String> SCENARIOS = List.of("delay", "cpu", "limit");
  private static final int INTERVAL_SECONDS = 5;

  /**
   * The gains in percent that section V-A reports for Internet2, by scenario, replicas and
   * predictor.
   */
  private static final Map<String, Double> PAPER_GAINS =
      Map.of(
          "delay 7 seer-en",
          23.4,
          "delay 7 seer-ann",
          18.9,
          "delay 7 seer-ols",
          11.3,
          "cpu 3 seer-en",
          6.25,
          "cpu 5 seer-en",
          17.1,
          "cpu 7 seer-en",
          32.07,
          "limit 7 seer-en",
          23.9,
          "limit 7 seer-ann",
          15.2,
          "limit 7 seer-ols",
          5.4);

  /** The suffixes of the strategies for the paper's options P and H. */
  private static final Map<String, String> VARIANTS =
      ImmutableMap.of("P=0 H=0", "-p0-h0", "P=0 H=1", "-p0", "P=1 H=0", "-h0", "P=1 H=1", "");

  private final RunQueue queue;
  private final List<Integer> sizes;
  private final int injections;
  private final int seed;
  private final List<CompletableFuture<ExperimentResult>> comparisons = new ArrayList<>();

  /**
   * Starts the runs of Figure 5.
   *
   * @param sizes the numbers of replicas
   * @throws IllegalArgumentException if an argument is out of range
   */
  public PaperFigures(RunQueue queue, List<Integer> sizes, int injections, int seeds, int seed) {
    this.queue = queue;
    this.sizes = sizes;
    this.injections = injections;
    this.seed = seed;
    List<String> strategies = Stream.concat(PREDICTORS.stream(), Stream.of("vantage")).toList();
    for (int replicas : sizes) {
      for (String scenario : SCENARIOS) {
        comparisons.add(
            queue.add(
                experiment(
                    "internet2",
                    replicas,
                    scenario,
                    injections,
                    Map.of("strategies", strategies, "seeds", seeds))));
      }
    }
  }

  /**
   * The paper's sites are unknown. They were chosen against failures, so the k-median, which
   * spreads them, is closest.
   */
  private Experiment experiment(
      String topology, int replicas, String scenario, int count, Map<String, ?> more) {
    Map<String, Object> options =
        new HashMap<>(
            Map.of(
                "topology",
                topology,
                "replicas",
                replicas,
                "at",
                "k-median",
                "workload",
                "clients",
                "scenario",
                scenario,
                "duration",
                count * INTERVAL_SECONDS + "s",
                "seed",
                seed));
    options.putAll(more);
    return ExperimentFile.read(Optional.empty(), options, warning -> {}).get(0);
  }

  /**
   * Runs the rest, and writes all figures and the page {@code paper.html}.
   *
   * @param scratch the directory for the files of simulated replicas
   * @return the table of gains, in Markdown
   */
  public String write(ResultFolder folder, Path scratch) throws Exception {
    Supplier<Svg> figure2 = figure2();
    Supplier<Svg> figure6 = figure6();
    Supplier<Svg> figure7 = figure7();
    Svg figure4 = figure4(scratch);
    List<ExperimentResult> results = RunQueue.all(comparisons).join();
    for (ExperimentResult result : results) {
      folder.add(result);
    }
    String gains = gains(results);
    folder.write("gains.md", gains);
    StringBuilder page =
        new StringBuilder(
            "<!DOCTYPE html>\n<meta charset=\"utf-8\"/>\n<title>The SEER paper, repeated</title>\n");
    for (var figure :
        ImmutableMap.of(
                2,
                figure2.get(),
                4,
                figure4,
                5,
                figure5(results),
                6,
                figure6.get(),
                7,
                figure7.get())
            .entrySet()) {
      folder.write("figure-" + figure.getKey() + ".svg", figure.getValue().finish());
      page.append(
          "<p><img src=\"figure-%1$d.svg\" alt=\"Figure %1$d\" style=\"max-width: 100%%\"/></p>\n"
              .formatted(figure.getKey()));
    }
    folder.write(
        "paper.html",
        page + "<p>The gains over Raft's own election:</p>\n<pre>" + gains + "</pre>\n");
    return gains;
  }

  private CompletableFuture<Run> run(Schedule schedule, String strategy) {
    return queue.add(schedule, schedule.experiment().firstLeaders(schedule.seed()), strategy);
  }

  /** The commit delay at each replica, while their fixed leader is disturbed. */
  private Supplier<Svg> figure2() {
    CompletableFuture<List<Svg>> panels =
        RunQueue.all(
            List.of(
                disturbedLeader("delay", "30ms", "0"),
                disturbedLeader("cpu", "85%", "0%"),
                disturbedLeader("cpu-limit", "40%", "100%")));
    return () ->
        Svg.grid(
            "Figure 2: a disturbed leader slows down every replica (Fat-Tree)", 3, panels.join());
  }

  private CompletableFuture<Svg> disturbedLeader(String kind, String value, String normal) {
    List<Map<String, String>> events =
        List.of(
            Map.of("at", "5s", "replica", "r1", kind, value),
            Map.of("at", "10s", "replica", "r1", kind, normal));
    Schedule schedule =
        Schedule.of(
            experiment("fattree,4", 3, "quiet", 3, Map.of("events", events, "leaders", "r1")),
            seed);
    return run(schedule, SeerSettings.OFF)
        .thenApply(
            run -> delaysOverTime(kind + " of " + value + " at the leader r1", schedule, run));
  }

  private static Svg delaysOverTime(String title, Schedule schedule, Run run) {
    Map<String, List<double[]>> curves = new TreeMap<>();
    for (int i = schedule.firstMeasured(); i < schedule.requests().size(); i++) {
      Schedule.Request request = schedule.requests().get(i);
      curves
          .computeIfAbsent("r" + (request.source() + 1), name -> new ArrayList<>())
          .add(new double[] {request.seconds(), run.delaysMillis()[i]});
    }
    Svg svg = Charts.panel(title);
    Axis time = new Axis(0, schedule.experiment().seconds(), Charts.LEFT, Charts.RIGHT);
    double start = time.at(schedule.injections().get(0).seconds());
    svg.box(
        start,
        Charts.TOP,
        time.at(schedule.injections().get(1).seconds()) - start,
        Charts.BOTTOM - Charts.TOP,
        "#f3d9d2",
        title);
    svg.plot(
        time,
        "seconds",
        Axis.fitting(Charts.coordinates(curves, 1), Charts.BOTTOM, Charts.TOP),
        "commit delay in ms",
        curves);
    return svg;
  }

  /**
   * The observations of r1 under 15 delays, with a border around each window that the paper's
   * detector finds novel.
   */
  private Svg figure4(Path scratch) throws Exception {
    int windows = Math.min(injections, 15);
    Schedule schedule =
        Schedule.of(experiment("internet2", 3, "delay", windows, Map.of("warm-up", "0")), seed);
    List<double[]> points = new ArrayList<>();
    SimulatedTestbed.runner(scratch, TaskCosts::nanos, cluster -> recordRoundTrips(cluster, points))
        .run(schedule, List.of(0), "native");
    Svg svg =
        new Svg(
            Charts.RIGHT + 200,
            Charts.BOTTOM + 46,
            "Figure 4: the observations of r1, and the novel states among them");
    Axis x =
        new Axis(
            0,
            1.1 * points.stream().mapToDouble(point -> point[0]).max().orElse(1),
            Charts.LEFT,
            Charts.RIGHT + 170);
    Axis y =
        new Axis(
            0,
            1.1 * points.stream().mapToDouble(point -> point[1]).max().orElse(1),
            Charts.BOTTOM,
            Charts.TOP);
    svg.plot(x, "round trip to r2 in ms", y, "round trip to r3 in ms", Map.of());
    NoveltyDetector detector = new NoveltyDetector();
    int state = 0;
    for (List<double[]> window : Lists.partition(points, Math.max(1, points.size() / windows))) {
      // Leave out the edges of the window, where the round trips are still those of its neighbours.
      List<double[]> inner = window.subList(window.size() / 5, window.size() * 4 / 5);
      boolean novel = detector.examine(inner);
      state += novel ? 1 : 0;
      for (double[] point : inner) {
        svg.dot(x.at(point[0]), y.at(point[1]), 1.5, LineStyle.colour(state));
      }
      if (novel) {
        DoubleSummaryStatistics xs =
            inner.stream().mapToDouble(point -> x.at(point[0])).summaryStatistics();
        DoubleSummaryStatistics ys =
            inner.stream().mapToDouble(point -> y.at(point[1])).summaryStatistics();
        svg.frame(
            xs.getMin() - 6,
            ys.getMin() - 6,
            xs.getMax() - xs.getMin() + 12,
            ys.getMax() - ys.getMin() + 12,
            LineStyle.colour(state));
      }
    }
    return svg;
  }

  /**
   * Records the round trips from r1 to the other two replicas ten times a second, while there are
   * requests.
   */
  private static void recordRoundTrips(SimulatedCluster cluster, List<double[]> points) {
    List<ReplicaId> ids = cluster.ids();
    Consumer<SeerStatus> recorder =
        status ->
            status.observations().stream()
                .filter(each ->
                    each.replica().equals(ids.get(0))
                        && each.replicaRtts().size() == 2
                        && !each.commandRates().isEmpty())
                .forEach(each ->
                    points.add(
                        new double[] {
                          each.replicaRtts().get(ids.get(1)), each.replicaRtts().get(ids.get(2))
                        }));
    var _ =
        Async.thread("figure-4")
            .scheduleAtFixedRate(
                () ->
                    cluster
                        .replica(ids.get(0))
                        .orElseThrow()
                        .call(0, api -> api.seer().status().thenAccept(recorder)),
                0,
                100,
                TimeUnit.MILLISECONDS);
  }

  private static Svg figure5(List<ExperimentResult> results) {
    return Svg.grid(
        "Figure 5: the distribution of the commit delay",
        SCENARIOS.size(),
        results.stream()
            .map(result ->
                Charts.distribution(
                    result,
                    Stream.concat(
                            Stream.of(Experiment.NATIVE), result.experiment().strategies().stream())
                        .toList()))
            .toList());
  }

  /**
   * The number of leaders in a run. Raft alone has one, so this is also the paper's ratio to NAT.
   */
  private Supplier<Svg> figure6() {
    List<Supplier<Svg>> panels =
        Stream.of(sizes.get(0), Iterables.getLast(sizes))
            .distinct()
            .map(replicas ->
                bars(
                    "internet2, " + replicas + " replicas",
                    "leaders",
                    Maps.toMap(PREDICTORS, predictor -> leaderCounts(replicas, predictor))))
            .toList();
    return () ->
        Svg.grid(
            "Figure 6: leaders in one run under delays, where Raft alone has one",
            2,
            Lists.transform(panels, Supplier::get));
  }

  private Map<String, CompletableFuture<Bar>> leaderCounts(int replicas, String predictor) {
    Map<String, CompletableFuture<Bar>> bars = new LinkedHashMap<>();
    for (int p = 0; p < 2; p++) {
      for (int i = 0; i < 2; i++) {
        Schedule schedule =
            Schedule.of(
                experiment(
                    "internet2", replicas, "delay", injections / 2, Map.of("imbalanced", i == 1)),
                seed);
        bars.put(
            "P=" + p + " I=" + i,
            run(schedule, predictor + (p == 0 ? "-p0" : ""))
                .thenApply(run -> new Bar(run.moves() + 1, Double.NaN)));
      }
    }
    return bars;
  }

  /**
   * The mean commit delay for each choice of P and H. Each predictor has a seed of its own, and
   * they are pooled.
   */
  private Supplier<Svg> figure7() {
    List<Supplier<Svg>> panels = new ArrayList<>();
    for (String topology : List.of("internet2", "fattree,4")) {
      Map<String, Map<String, CompletableFuture<Bar>>> groups = new LinkedHashMap<>();
      sizes.forEach(replicas -> groups.put(replicas + " replicas", variants(topology, replicas)));
      panels.add(bars(topology, "mean commit delay in ms", groups));
    }
    return () ->
        Svg.grid(
            "Figure 7: predictions (P) and rehearsal (H) under delays, with 95 % intervals",
            2, Lists.transform(panels, Supplier::get));
  }

  private Map<String, CompletableFuture<Bar>> variants(String topology, int replicas) {
    CompletableFuture<List<ExperimentResult>> results =
        RunQueue.all(
            IntStream.range(0, PREDICTORS.size())
                .mapToObj(i ->
                    queue.add(
                        experiment(
                            topology,
                            replicas,
                            "delay",
                            injections / 2,
                            Map.of(
                                "seeds",
                                1,
                                "seed",
                                seed + i,
                                "imbalanced",
                                i % 2 == 1,
                                "strategies",
                                VARIANTS.values().stream()
                                    .map(PREDICTORS.get(i)::concat)
                                    .toList()))))
                .toList());
    Map<String, CompletableFuture<Bar>> bars = new LinkedHashMap<>();
    bars.put("NAT", results.thenApply(all -> pooled(all, i -> Experiment.NATIVE)));
    VARIANTS.forEach((label, suffix) ->
        bars.put(label, results.thenApply(all -> pooled(all, i -> PREDICTORS.get(i) + suffix))));
    return bars;
  }

  private static Bar pooled(List<ExperimentResult> results, IntFunction<String> strategy) {
    double[] means =
        IntStream.range(0, results.size())
            .mapToDouble(i -> results.get(i).row(strategy.apply(i)).meanMs())
            .toArray();
    return new Bar(StatUtils.mean(means), ExperimentResult.halfWidth(means));
  }

  private static Supplier<Svg> bars(
      String title, String label, Map<String, Map<String, CompletableFuture<Bar>>> groups) {
    return () ->
        Charts.bars(
            title,
            label,
            Maps.transformValues(
                groups, bars -> Maps.transformValues(bars, CompletableFuture::join)));
  }

  private static String gains(List<ExperimentResult> results) {
    List<String> columns =
        Stream.concat(PREDICTORS.stream(), Stream.of("vantage", Experiment.ORACLE)).toList();
    StringBuilder table =
        new StringBuilder(
            "| scenario | replicas | native, ms | "
                + String.join(" | ", columns)
                + " |\n"
                + "|---".repeat(3 + columns.size())
                + "|\n");
    for (String scenario : SCENARIOS) {
      for (ExperimentResult result :
          Collections2.filter(results, each -> each.experiment().disturbances().equals(scenario))) {
        int replicas = result.experiment().replicas();
        table.append(
            String.format(
                Locale.ROOT,
                "| %s | %d | %.1f |",
                scenario,
                replicas,
                result.row(Experiment.NATIVE).meanMs()));
        for (String name : columns) {
          double paper =
              PAPER_GAINS.getOrDefault(scenario + " " + replicas + " " + name, Double.NaN);
          table
              .append(ResultTable.number(" %.0f %%", result.row(name).gainPercent()))
              .append(ResultTable.number(" (paper: %.0f %%)", paper))
              .append(" |");
        }
        table.append('\n');
      }
    }
    return table.toString();
  }
}
