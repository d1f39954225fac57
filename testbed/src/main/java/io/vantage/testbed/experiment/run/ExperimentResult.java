package io.vantage.testbed.experiment.run;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.primitives.Doubles;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.run.Trial.Outcome;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.apache.commons.math3.distribution.TDistribution;
import org.apache.commons.math3.stat.StatUtils;
import org.apache.commons.math3.util.MathArrays;

/** The results of an experiment over all its seeds. */
public final class ExperimentResult {
  /**
   * A gain is reported as a share of the oracle's gain only if that is at least this share of the
   * response time. Below that, it is mostly noise.
   */
  private static final double MIN_ORACLE_GAIN = 0.03;

  /** The same limit in milliseconds. */
  private static final double MIN_ORACLE_GAIN_MILLIS = 0.3;

  /**
   * The result of one strategy or baseline. Unknown values are NaN.
   *
   * @param reference the baseline with which the strategy is compared
   * @param meanMs the mean over the seeds of the mean response time
   * @param ci95Ms half the width of the 95 % confidence interval of the paired difference from the
   *     reference. For the reference itself, it is that of the mean.
   * @param gainPercent the reduction of the mean response time compared with the reference
   * @param oracleSharePercent the gain as a share of the oracle's gain
   * @param moves the changes of leaders in one run, including elections
   * @param movedSwitches the switches that have changed their partition in one run
   * @param unanswered the requests in one run that were never answered
   * @param seedMeansMs the mean response time for each seed
   * @param diameterMs the one-way delay between the two sites that are furthest apart
   * @param predictedQuietMs the mean response time that {@code vantage placement} predicts
   * @param repairs how the topology file was made usable
   */
  public record Row(
      String topology,
      int replicas,
      String sites,
      String scenario,
      String workload,
      String strategy,
      String reference,
      double meanMs,
      double ci95Ms,
      double p50Ms,
      double p99Ms,
      double gainPercent,
      double oracleSharePercent,
      double moves,
      double movedSwitches,
      double unanswered,
      List<Long> seeds,
      List<Double> seedMeansMs,
      int switches,
      double diameterMs,
      double predictedQuietMs,
      List<String> repairs) {}

  private final Experiment experiment;
  private final List<Trial> trials;

  /** For each strategy and baseline, the outcome with each seed. */
  private final ListMultimap<String, Outcome> outcomes =
      MultimapBuilder.linkedHashKeys().arrayListValues().build();

  public ExperimentResult(Experiment experiment, List<Trial> trials) {
    this.experiment = experiment;
    this.trials = trials;
    trials.forEach(trial -> trial.outcomes().forEach(outcomes::put));
  }

  public Experiment experiment() {
    return experiment;
  }

  public List<Trial> trials() {
    return trials;
  }

  /** Returns the names of the baselines and strategies, in the order of the table. */
  public List<String> names() {
    return List.copyOf(outcomes.keySet());
  }

  public List<Row> rows() {
    return names().stream().map(this::row).toList();
  }

  public Row row(String name) {
    String reference = experiment.reference();
    double referenceMean = StatUtils.mean(means(reference));
    double gain = referenceMean - StatUtils.mean(means(name));
    double oracleGain = referenceMean - StatUtils.mean(means(Experiment.ORACLE));
    boolean canGain =
        oracleGain >= Math.max(MIN_ORACLE_GAIN * referenceMean, MIN_ORACLE_GAIN_MILLIS);
    double[] sorted = sortedDelays(name);
    return new Row(
        experiment.sites().name(),
        experiment.replicas(),
        experiment.sites().labels(experiment.replicaSites()),
        experiment.disturbances(),
        experiment.load().kind().toString(),
        name,
        reference,
        StatUtils.mean(means(name)),
        name.equals(reference) ? halfWidth(means(name)) : uncertainty(name, reference),
        quantile(sorted, 0.5),
        quantile(sorted, 0.99),
        100 * gain / referenceMean,
        canGain ? 100 * gain / oracleGain : Double.NaN,
        average(name, Outcome::moves),
        average(name, Outcome::movedSwitches),
        average(name, Outcome::unanswered),
        experiment.seeds(),
        Doubles.asList(means(name)),
        experiment.sites().size(),
        experiment.sites().diameterMillis(),
        experiment.predictedQuietMillis(),
        experiment.sites().topology().repairs());
  }

  /** Returns the response times of all seeds in ascending order. */
  public double[] sortedDelays(String name) {
    return outcomes.get(name).stream()
        .flatMapToDouble(outcome -> Arrays.stream(outcome.delaysMillis()))
        .sorted()
        .toArray();
  }

  /**
   * Returns half the width of the 95 % confidence interval of the difference between two
   * strategies, paired by seed.
   */
  public double uncertainty(String one, String other) {
    return halfWidth(MathArrays.ebeSubtract(means(one), means(other)));
  }

  private double[] means(String name) {
    return outcomes.get(name).stream().mapToDouble(Outcome::mean).toArray();
  }

  private double average(String name, ToDoubleFunction<Outcome> value) {
    return outcomes.get(name).stream().mapToDouble(value).average().orElseThrow();
  }

  /**
   * Returns half the width of the 95 % confidence interval of the mean (Student's t), or NaN for
   * fewer than two values.
   */
  public static double halfWidth(double[] values) {
    int degrees = values.length - 1;
    return degrees < 1
        ? Double.NaN
        : new TDistribution(degrees).inverseCumulativeProbability(0.975)
            * Math.sqrt(StatUtils.variance(values) / values.length);
  }

  /** Returns a quantile of sorted values, or NaN if there are none. */
  public static double quantile(double[] sorted, double share) {
    return sorted.length == 0
        ? Double.NaN
        : sorted[(int) Math.min(sorted.length - 1, share * sorted.length)];
  }
}
