package io.vantage.simulator;

import java.util.concurrent.Semaphore;

/**
 * A real thread that runs simulated code. Only one carrier of a simulation runs at a time: it "has
 * the turn". Each of the other carriers is either idle, or keeps the call stack of simulated code
 * that is blocked.
 */
final class Carrier extends Thread {
  final Simulation simulation;
  private final Semaphore turn = new Semaphore(0);

  Carrier(Simulation simulation) {
    super("simulation");
    this.simulation = simulation;
    setDaemon(true);
    start();
  }

  void giveTurn() {
    turn.release();
  }

  void awaitTurn() {
    turn.acquireUninterruptibly();
  }

  @Override
  public void run() {
    awaitTurn();
    try {
      simulation.work(this);
    } catch (KilledError over) {
      // The simulation was closed.
    }
  }
}
