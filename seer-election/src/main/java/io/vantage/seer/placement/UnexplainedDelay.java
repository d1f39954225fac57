package io.vantage.seer.placement;

import java.util.Arrays;

/**
 * Estimates the delay that a leader adds to requests beyond what its paths and load explain. It
 * takes a median over many seconds, so that stalls and a cold start are ignored.
 */
final class UnexplainedDelay {
  private static final double CHUNK_MILLIS = 2_000;
  private static final int CHUNKS = 9;

  /** If a replica leads again after this long, its earlier measurements are discarded. */
  private static final double RESET_AFTER_MILLIS = 30_000;

  private final double[] chunkMeans = new double[CHUNKS];
  private int chunkCount;
  private double lastChunkAt = Double.NEGATIVE_INFINITY;
  private double sum;
  private int count;
  private double chunkStart;

  /** Records how much longer than expected a request took. */
  void add(double atMillis, double moreMillis) {
    if (count > 0 && atMillis - chunkStart >= CHUNK_MILLIS) {
      chunkCount = atMillis - lastChunkAt > RESET_AFTER_MILLIS ? 0 : chunkCount;
      chunkMeans[chunkCount++ % CHUNKS] = sum / count;
      lastChunkAt = atMillis;
      sum = 0;
      count = 0;
    }
    chunkStart = count == 0 ? atMillis : chunkStart;
    sum += moreMillis;
    count++;
  }

  /** Returns the delay, or 0 until the replica has led long enough to estimate it. */
  double millis() {
    double[] sorted = Arrays.copyOf(chunkMeans, Math.min(chunkCount, CHUNKS));
    Arrays.sort(sorted);
    return chunkCount > CHUNKS / 2 ? sorted[sorted.length / 2] : 0;
  }

  /**
   * Returns the delay after exponential decay, so that a replica that has recovered gets another
   * chance.
   */
  double remembered(double nowMillis, double memoryMillis) {
    return Math.max(0, millis()) * Math.exp(-Math.max(0, nowMillis - lastChunkAt) / memoryMillis);
  }
}
