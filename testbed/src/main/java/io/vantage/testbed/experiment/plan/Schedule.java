package io.vantage.testbed.experiment.plan;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The requests and injections of an experiment with one seed. Every strategy gets the same ones.
 *
 * @param requests in chronological order
 * @param injections in chronological order
 */
public record Schedule(
    Experiment experiment, long seed, List<Request> requests, List<Injection> injections) {
  /** A hot spot consists of this many sources. */
  static final int HOT_SOURCES = 3;

  /**
   * A request.
   *
   * @param seconds the time since the end of the warm-up, which is negative during the warm-up
   * @param source the site of its switch, or the replica of its client
   */
  public record Request(double seconds, int source) {}

  /**
   * Generates the schedule. A source sends nothing while it has failed.
   *
   * @throws IllegalArgumentException if there is no request to measure
   */
  public static Schedule of(Experiment experiment, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Injection> injections =
        new ArrayList<>(experiment.scenario().injections(experiment, random.split()));
    injections.addAll(experiment.events());
    injections.sort(Comparator.comparingDouble(Injection::seconds));
    List<Request> requests = requests(experiment, injections, random);
    checkArgument(
        requests.stream().anyMatch(request -> request.seconds >= 0),
        "%s has no request with seed %s. Raise the rate or the duration",
        experiment.title(),
        seed);
    return new Schedule(experiment, seed, requests, List.copyOf(injections));
  }

  private static List<Request> requests(
      Experiment experiment, List<Injection> injections, SplittableRandom random) {
    RequestLoad load = experiment.load();
    int[] sources =
        load.usesSwitches()
            ? experiment.sites().withHosts()
            : IntStream.range(0, experiment.replicas()).toArray();
    Map<Integer, Double> sentShares = new HashMap<>();
    Arrays.stream(sources)
        .forEach(
            source -> sentShares.put(source, load.imbalanced() ? 1 / random.nextDouble(2, 5) : 1));
    Injection.Kind failure =
        load.usesSwitches() ? Injection.Kind.SWITCH_FAILURE : Injection.Kind.REPLICA_FAILURE;
    Set<Integer> failed = new HashSet<>();
    int[] hot = sources;
    PeekingIterator<Injection> upcoming = Iterators.peekingIterator(injections.iterator());
    List<Request> requests = new ArrayList<>();
    for (double time = -experiment.warmUpSeconds() + random.nextExponential() / load.perSecond();
        time < experiment.seconds();
        time += random.nextExponential() / load.perSecond()) {
      while (upcoming.hasNext() && upcoming.peek().seconds() <= time) {
        Injection next = upcoming.next();
        if (next.kind() == Injection.Kind.HOT_SPOT) {
          hot = around(next.target(), sources, experiment);
        } else if (next.kind() == failure && next.disturbs()) {
          failed.add(next.target());
        } else if (next.kind() == failure) {
          failed.remove(next.target());
        }
      }
      int[] from = random.nextDouble() < Scenario.HOT_SHARE ? hot : sources;
      int source = from[random.nextInt(from.length)];
      if (random.nextDouble() < sentShares.get(source) && !failed.contains(source)) {
        requests.add(new Request(time, source));
      }
    }
    return List.copyOf(requests);
  }

  /** Returns the sources that are nearest to a site: some switches, or one client. */
  private static int[] around(int site, int[] sources, Experiment experiment) {
    boolean switches = experiment.load().usesSwitches();
    return Arrays.stream(sources)
        .boxed()
        .sorted(
            Comparator.comparingDouble(
                source ->
                    experiment
                        .sites()
                        .delay(site, switches ? source : experiment.replicaSites()[source])))
        .limit(switches ? HOT_SOURCES : 1)
        .mapToInt(Integer::intValue)
        .toArray();
  }

  /** Returns the number of the first request after the warm-up. */
  public int firstMeasured() {
    return (int) requests.stream().filter(request -> request.seconds < 0).count();
  }

  /** Returns a number that is the same for all requests between two successive injections. */
  public int period(int request) {
    return (int)
        injections.stream().filter(each -> each.seconds() <= requests.get(request).seconds).count();
  }
}
