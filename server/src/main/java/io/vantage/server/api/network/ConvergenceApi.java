package io.vantage.server.api.network;

import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.Route;
import java.util.List;

/** Tells scripts when the switches have caught up with a change. */
@Description("Whether the network is ready for packets.")
public interface ConvergenceApi {
  @Description("What the cluster is still doing after a change of the topology or the settings.")
  record ConvergenceResponse(
      @Description("Whether nothing is left to do.") boolean converged,
      @Description("Examples of what is left, such as \"r2: app acl is changing its rules\".")
          List<String> pendingWork) {}

  @Route(
      value = "GET convergence",
      notes =
          "The network has converged when all ports are probed, the spanning tree is open, and the"
              + " connected switches have confirmed the rules of the running apps. This does not cover"
              + " intents, which have a state of their own, or apps in other processes.")
  @Description("Returns whether the switches have caught up with all changes")
  ConvergenceResponse getConvergence();
}
