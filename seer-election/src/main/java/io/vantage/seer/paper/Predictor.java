package io.vantage.seer.paper;

import java.util.List;

/**
 * A regression from a feature vector to an output vector. Each call of {@link #fit} must pass all
 * samples. Subclasses see standardised features and outputs. Not thread-safe.
 */
public abstract class Predictor {
  private Scaling inputs;
  private Scaling outputs;

  /**
   * A training sample.
   *
   * @param x features
   * @param y outputs
   */
  public record Sample(double[] x, double[] y) {}

  /**
   * Fits the model. There must be at least one sample, and all samples must have the same
   * dimensions.
   */
  public final void fit(List<Sample> samples) {
    double[][] x = samples.stream().map(Sample::x).toArray(double[][]::new);
    double[][] y = samples.stream().map(Sample::y).toArray(double[][]::new);
    Scaling newInputs = Scaling.of(x, 0);
    Scaling newOutputs = Scaling.of(y, 0);
    learn(newInputs.apply(x), newOutputs.apply(y));
    inputs = newInputs;
    outputs = newOutputs;
  }

  /** Returns whether a fit has succeeded. */
  public final boolean isFitted() {
    return inputs != null;
  }

  /**
   * Predicts the outputs. Must not be called before the first fit.
   *
   * @param x features, as many as in the samples
   */
  public final double[] predict(double[] x) {
    return outputs.restore(evaluate(inputs.apply(x)));
  }

  /**
   * Fits the model to standardised values.
   *
   * @param x features, a row per sample
   * @param y outputs, a row per sample
   */
  abstract void learn(double[][] x, double[][] y);

  /** Returns the standardised outputs for standardised features. */
  abstract double[] evaluate(double[] x);
}
