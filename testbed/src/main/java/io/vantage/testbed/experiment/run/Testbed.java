package io.vantage.testbed.experiment.run;

import io.vantage.datapath.Datapath;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.cluster.SeerApi.MovesRequest;
import io.vantage.server.api.cluster.SeerApi.RoundResponse;
import io.vantage.server.api.cluster.SeerApi.SeerResponse;
import io.vantage.testbed.topology.TopologySpec;
import io.vantage.testbed.wan.Wan;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The replicas and the network on which one run takes place, either simulated or live. Replicas,
 * partitions and sites are numbered from 0. Methods that wait for the cluster throw an {@link
 * IllegalStateException} at a timeout.
 */
interface Testbed {
  /** Returns the delays between the replicas and the switches. */
  Wan wan();

  /** Runs code with the datapath of a switch, on the thread of that switch. */
  void atSwitch(long datapathId, Consumer<Datapath> code);

  /** Starts the request of a client at a replica. */
  CompletableFuture<?> write(int replica, int request);

  /** Returns the partition of each switch, by datapath ID. */
  Map<Long, Integer> assignments();

  /** Moves a switch to a partition, and waits for that. */
  void assign(long datapathId, int partition);

  /**
   * Returns the leaders by partition. It may leave out those that are unknown or have not changed.
   */
  Map<Integer, Integer> leaders();

  /** Moves a leader and waits for that, without keeping SEER from moving it again. */
  void lead(int partition, int replica);

  void setStrategy(String name);

  /** Installs the jar of a strategy. */
  void install(String name, byte[] jar);

  /** Returns the state of an installed strategy on the replicas that are running. */
  Collection<AppOnReplica> stateOfApp(String name);

  /** Lets a function make the decisions of the strategy "remote". It must not throw. */
  void decideWith(Function<RoundResponse, MovesRequest> strategy);

  /**
   * Passes on the status of SEER's elector, now or later on any thread. Without an elector, it does
   * nothing.
   */
  void sampleSeer(Consumer<SeerResponse> receiver);

  /**
   * Sets the CPU time of a replica.
   *
   * @param contention the share of its core that other processes use
   * @param limit the share of a core that it may use
   */
  void setCpu(int replica, double contention, double limit);

  /** Sets the time that a replica's disk needs for each flush. Only a simulation can do that. */
  void setFlushTime(int replica, Duration time);

  /** Kills or restarts a replica. */
  void setRunning(int replica, boolean running);

  /** Cuts or restores the connections between a switch and the replicas. */
  void setConnected(int site, boolean connected);

  void setLinkState(TopologySpec.SwitchLink link, boolean up);
}
