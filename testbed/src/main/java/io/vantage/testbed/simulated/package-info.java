/**
 * Runs clusters of real replicas in deterministic simulation, each replica on its own simulated
 * machine.
 */
package io.vantage.testbed.simulated;
