package io.vantage.cluster.raft.engine;

import io.atomix.primitive.PrimitiveId;
import io.atomix.protocols.raft.session.RaftSession;
import io.atomix.protocols.raft.session.RaftSessionRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The sessions of a replica with the state machine. The engine looks for the active ones after
 * every batch of updates; its own way, a stream into a hash set, took half the time of applying.
 */
final class Sessions extends RaftSessionRegistry {
  @Override
  public Collection<RaftSession> getSessions(PrimitiveId service) {
    List<RaftSession> active = new ArrayList<>();
    for (RaftSession session : getSessions()) {
      if (session.getState().active() && session.getService().serviceId().equals(service)) {
        active.add(session);
      }
    }
    return active;
  }
}
