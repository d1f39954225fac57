package io.vantage.apps.traffic;

import io.vantage.annotation.PublicApi;
import io.vantage.model.Link;
import io.vantage.path.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses a path for each large flow. It must be a pure function, and should return within 100 ms.
 * It is called whenever the flows, their demands or the links have changed. While it throws
 * exceptions, all flows take their usual paths.
 */
@PublicApi
@FunctionalInterface
public interface FlowPlacement {
  /**
   * A large flow.
   *
   * @param kbps what it would send if no other flow were on its best path
   * @param paths the paths that it can take, the shortest first. There is at least one
   * @param current the one of them that it has now. It is empty for a new flow, or a broken path
   */
  record Demand(double kbps, List<Path> paths, Optional<Path> current) {}

  /**
   * Returns one of its paths for each flow, in the order of the flows.
   *
   * @param capacitiesKbps has all links of their paths
   */
  List<Path> place(List<Demand> flows, Map<Link, Double> capacitiesKbps);
}
