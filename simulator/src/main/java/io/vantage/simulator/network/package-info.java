/**
 * An in-memory network for tests and simulations. Unlike the rest of the simulator, this package is
 * rewritten to use simulated time, because it runs as part of the simulated system.
 */
package io.vantage.simulator.network;
