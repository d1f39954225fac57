/**
 * Decides which replica should lead each partition, as a pure function of measurements and time.
 * {@link io.vantage.seer.placement.Placement} runs a strategy.
 */
package io.vantage.seer.placement;
