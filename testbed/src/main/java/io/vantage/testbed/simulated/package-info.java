/**
 * Runs the real code of the replicas in a deterministic simulation, each replica on its own
 * simulated machine.
 */
package io.vantage.testbed.simulated;
