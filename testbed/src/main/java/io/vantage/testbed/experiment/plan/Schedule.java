package io.vantage.testbed.experiment.plan;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Iterators;
import com.google.common.collect.Maps;
import com.google.common.collect.PeekingIterator;
import com.google.common.primitives.Ints;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.TopologySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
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
   * @param destination the site of its receiver if it crosses links, and otherwise the source
   */
  public record Request(double seconds, int source, int destination) {}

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
    List<Request> requests =
        experiment.load().kind() == RequestLoad.Kind.REPAIRS
            ? linkFailures(experiment, random)
            : requests(experiment, injections, random);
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
      int destination =
          load.kind().crossesLinks() ? sources[random.nextInt(sources.length)] : source;
      if (random.nextDouble() < sentShares.get(source)
          && !failed.contains(source)
          && !failed.contains(destination)) {
        requests.add(new Request(time, source, destination));
      }
    }
    return List.copyOf(requests);
  }

  /** Lets the links fail in turn, so that each has time to come back into use. */
  private static List<Request> linkFailures(Experiment experiment, SplittableRandom random) {
    Sites sites = experiment.sites();
    Map<Long, Integer> withHosts = Maps.uniqueIndex(Ints.asList(sites.withHosts()), sites::dpid);
    List<TopologySpec.SwitchLink> links = new ArrayList<>(sites.redundantLinks());
    links.removeIf(link ->
        !withHosts.containsKey(link.a().datapathId())
            || !withHosts.containsKey(link.b().datapathId()));
    checkArgument(
        !links.isEmpty(),
        "the workload repairs needs a link with a detour and with hosts at both ends, but %s has none",
        sites.name());
    Collections.shuffle(links, new Random(random.nextLong()));
    List<Request> requests = new ArrayList<>();
    for (double time = random.nextDouble();
        time < experiment.seconds();
        time += RequestLoad.REPAIR_INTERVAL_SECONDS) {
      TopologySpec.SwitchLink link = links.get(requests.size() % links.size());
      requests.add(
          new Request(
              time, withHosts.get(link.a().datapathId()), withHosts.get(link.b().datapathId())));
    }
    return List.copyOf(requests);
  }

  /** Returns the sources that are nearest to a site: some switches, or one client. */
  private static int[] around(int site, int[] sources, Experiment experiment) {
    boolean switches = experiment.load().usesSwitches();
    return Arrays.stream(sources)
        .boxed()
        .sorted(
            Comparator.comparingDouble(source ->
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

  /** Returns a number that is the same for all requests between two changes of the conditions. */
  public int period(int request) {
    double seconds = requests.get(request).seconds;
    return (int) injections.stream().filter(each -> each.seconds() <= seconds).count()
        + experiment.recordedDelays().seconds().headSet(seconds, true).size();
  }
}
