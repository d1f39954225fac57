/**
 * Runs unmodified code in deterministic simulation. While classes are loaded, their uses of clocks,
 * threads, random numbers and files are replaced, as listed in {@link
 * io.vantage.simulator.Replacements}. The outcome of a {@link io.vantage.simulator.Simulation}
 * depends only on its seed.
 */
package io.vantage.simulator;
