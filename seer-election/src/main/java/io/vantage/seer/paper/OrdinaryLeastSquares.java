package io.vantage.seer.paper;

import org.ejml.data.DMatrixRMaj;
import org.ejml.dense.row.CommonOps_DDRM;
import org.ejml.dense.row.linsol.svd.SolvePseudoInverseSvd_DDRM;

/**
 * Linear regression with an intercept (paper, section III-C). With few samples or linearly
 * dependent features, the solution with the smallest norm is used (pseudo-inverse), so a fit always
 * exists. Not thread-safe.
 */
public final class OrdinaryLeastSquares extends Predictor {
  /** Singular values below this share of the largest (times rows or columns) count as zero. */
  private static final double RANK_TOLERANCE = 1e-12;

  private DMatrixRMaj coefficients;

  @Override
  void learn(double[][] x, double[][] y) {
    DMatrixRMaj design = new DMatrixRMaj(x);
    DMatrixRMaj solution = new DMatrixRMaj(x[0].length, y[0].length);
    if (CommonOps_DDRM.elementMaxAbs(design) > 0) {
      SolvePseudoInverseSvd_DDRM solver =
          new SolvePseudoInverseSvd_DDRM(design.getNumRows(), design.getNumCols());
      solver.setThreshold(RANK_TOLERANCE);
      if (!solver.setA(design)) {
        throw new ArithmeticException(
            "singular values of " + design.numRows + " samples not found");
      }
      solver.solve(new DMatrixRMaj(y), solution);
    }
    coefficients = solution;
  }

  @Override
  double[] evaluate(double[] x) {
    DMatrixRMaj y = new DMatrixRMaj(1, coefficients.numCols);
    CommonOps_DDRM.mult(new DMatrixRMaj(new double[][] {x}), coefficients, y);
    return y.data;
  }
}
