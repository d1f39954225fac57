package io.vantage.cluster.raft.engine;

import io.atomix.primitive.PrimitiveId;
import io.atomix.protocols.raft.session.RaftSession;
import io.atomix.protocols.raft.session.RaftSessionRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * A faster version of the engine's session registry. The engine lists the active sessions after
 * every batch. Its own implementation, a stream into a hash set, took half of the time spent
 * applying a batch.
 */
final class SessionRegistry extends RaftSessionRegistry {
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
