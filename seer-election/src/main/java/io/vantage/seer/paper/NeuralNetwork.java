package io.vantage.seer.paper;

import java.util.Arrays;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.ejml.data.DMatrixRMaj;
import org.ejml.dense.row.CommonOps_DDRM;
import org.ejml.dense.row.NormOps_DDRM;

/**
 * A multi-layer perceptron with ELU units and a linear output (paper, section III-C). It is trained
 * with ADAM on the mean squared error of standardised inputs and outputs. The first fit starts from
 * random weights. Later fits continue from the last weights, with fewer epochs. Not thread-safe.
 */
public final class NeuralNetwork extends Predictor {
  private static final int BATCH = 32;

  /** Longer gradients are clipped to this norm. */
  private static final double MAX_GRADIENT = 5;

  /** Constants of ADAM (Kingma and Ba 2015). */
  private static final double DECAY_1 = 0.9;

  private static final double DECAY_2 = 0.999;
  private static final double EPSILON = 1e-8;

  private final Settings settings;
  private final RandomGenerator random;

  /** The weights of each layer, with one row per input and a last row of biases. */
  private DMatrixRMaj[] weights = {};

  /**
   * The architecture and training parameters.
   *
   * @param hiddenLayers the number of hidden layers. The paper tried 2 to 4.
   * @param units the number of units in each hidden layer. The paper tried 20, 50 and 100.
   * @param firstEpochs the epochs of the first fit
   * @param nextEpochs the epochs of every later fit
   * @param rate the initial learning rate, which falls linearly to a tenth
   */
  public record Settings(
      int hiddenLayers, int units, int firstEpochs, int nextEpochs, double rate) {
    /** Returns three hidden layers, as in the paper, with its smallest size of 20 units. */
    public static Settings paper() {
      return new Settings(3, 20, 60, 10, 0.01);
    }
  }

  public NeuralNetwork(Settings settings, RandomGenerator random) {
    this.settings = settings;
    this.random = random;
  }

  @Override
  void learn(double[][] x, double[][] y) {
    boolean first =
        weights.length == 0
            || weights[0].numRows != x[0].length + 1
            || weights[weights.length - 1].numCols != y[0].length;
    if (first) {
      build(x[0].length, y[0].length);
    }
    train(x, y, first ? settings.firstEpochs() : settings.nextEpochs());
  }

  private void build(int features, int results) {
    weights = new DMatrixRMaj[settings.hiddenLayers() + 1];
    int width = features;
    for (int l = 0; l < weights.length; l++) {
      int units = l < settings.hiddenLayers() ? settings.units() : results;
      weights[l] = new DMatrixRMaj(width + 1, units);
      double deviation = Math.sqrt(2.0 / (width + units));
      for (int i = 0; i < width * units; i++) {
        weights[l].data[i] = deviation * random.nextGaussian();
      }
      width = units;
    }
  }

  private void train(double[][] x, double[][] y, int epochs) {
    int[] order = IntStream.range(0, x.length).toArray();
    DMatrixRMaj[] moments1 = zeros();
    DMatrixRMaj[] moments2 = zeros();
    int step = 0;
    for (int epoch = 0; epoch < epochs; epoch++) {
      shuffle(order);
      double rate = settings.rate() * (1 - 0.9 * epoch / epochs);
      for (int from = 0; from < order.length; from += BATCH) {
        int[] batch = Arrays.copyOfRange(order, from, Math.min(from + BATCH, order.length));
        DMatrixRMaj[] gradients =
            gradients(
                Arrays.stream(batch).mapToObj(i -> x[i]).toArray(double[][]::new),
                Arrays.stream(batch).mapToObj(i -> y[i]).toArray(double[][]::new));
        step++;
        double size = rate * Math.sqrt(1 - Math.pow(DECAY_2, step)) / (1 - Math.pow(DECAY_1, step));
        for (int l = 0; l < weights.length; l++) {
          double[] first = moments1[l].data;
          double[] second = moments2[l].data;
          for (int i = 0; i < first.length; i++) {
            double g = gradients[l].data[i];
            first[i] = DECAY_1 * first[i] + (1 - DECAY_1) * g;
            second[i] = DECAY_2 * second[i] + (1 - DECAY_2) * g * g;
            weights[l].data[i] -= size * first[i] / (Math.sqrt(second[i]) + EPSILON);
          }
        }
      }
    }
  }

  private DMatrixRMaj[] zeros() {
    return Arrays.stream(weights).map(DMatrixRMaj::createLike).toArray(DMatrixRMaj[]::new);
  }

  private void shuffle(int[] order) {
    for (int i = order.length - 1; i > 0; i--) {
      int j = random.nextInt(i + 1);
      int swapped = order[i];
      order[i] = order[j];
      order[j] = swapped;
    }
  }

  /** Returns the gradient of the mean squared error with respect to the weights. */
  private DMatrixRMaj[] gradients(double[][] x, double[][] y) {
    DMatrixRMaj[] states = forward(x);
    DMatrixRMaj slope = states[weights.length];
    CommonOps_DDRM.subtractEquals(slope, new DMatrixRMaj(y));
    CommonOps_DDRM.scale(2.0 / slope.getNumElements(), slope);
    DMatrixRMaj[] gradients = zeros();
    double square = 0;
    for (int l = weights.length - 1; l >= 0; l--) {
      CommonOps_DDRM.multTransA(states[l], slope, gradients[l]);
      square += Math.pow(NormOps_DDRM.fastNormF(gradients[l]), 2);
      DMatrixRMaj back = new DMatrixRMaj(x.length, weights[l].numRows);
      CommonOps_DDRM.multTransB(slope, weights[l], back);
      CommonOps_DDRM.apply(states[l], state -> state < 0 ? state + 1 : 1); // slope of the ELU
      CommonOps_DDRM.elementMult(back, states[l]);
      slope = CommonOps_DDRM.extract(back, 0, back.numRows, 0, back.numCols - 1);
    }
    double factor = Math.min(1, MAX_GRADIENT / Math.sqrt(square + 1e-30));
    for (DMatrixRMaj gradient : gradients) {
      CommonOps_DDRM.scale(factor, gradient);
    }
    return gradients;
  }

  /** Returns the inputs of every layer, with a last column of ones, and the outputs. */
  private DMatrixRMaj[] forward(double[][] x) {
    DMatrixRMaj[] states = new DMatrixRMaj[weights.length + 1];
    states[0] = withOnes(new DMatrixRMaj(x));
    for (int l = 0; l < weights.length; l++) {
      DMatrixRMaj sums = new DMatrixRMaj(x.length, weights[l].numCols);
      CommonOps_DDRM.mult(states[l], weights[l], sums);
      if (l < settings.hiddenLayers()) {
        CommonOps_DDRM.apply(sums, value -> value < 0 ? Math.exp(value) - 1 : value);
        sums = withOnes(sums);
      }
      states[l + 1] = sums;
    }
    return states;
  }

  private static DMatrixRMaj withOnes(DMatrixRMaj matrix) {
    DMatrixRMaj wider = new DMatrixRMaj(matrix.numRows, matrix.numCols + 1);
    wider.fill(1);
    CommonOps_DDRM.insert(matrix, wider, 0, 0);
    return wider;
  }

  @Override
  double[] evaluate(double[] x) {
    return forward(new double[][] {x})[weights.length].data;
  }
}
