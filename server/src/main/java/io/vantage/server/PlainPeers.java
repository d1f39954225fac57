package io.vantage.server;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Level;
import io.vantage.cluster.tls.PeerTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one exception to TLS between replicas: a data directory from a release without it continues
 * to use plain TCP with such releases, until the upgrade is finished. A file records that this is
 * over, so that it cannot begin again. Used by one thread at a time.
 */
final class PlainPeers {
  private static final Logger LOG = LoggerFactory.getLogger(PlainPeers.class);

  final PeerTls tls;
  private final Path marker;
  private boolean hasSeenOldLevel;
  private long nextWarningNanos = System.nanoTime();

  /** Must be called before the replica uses its directory. */
  PlainPeers(Path data) {
    marker = data.resolve("tls-only");
    tls = new PeerTls(Files.exists(data.resolve("lock")) && !Files.exists(marker));
    if (!tls.allowsPlain() && !Files.exists(marker)) {
      mark();
    }
  }

  /**
   * Ends the exception when the level rises, after which no member can go back. A replica that has
   * missed this ends it once all others have used TLS.
   */
  void look(Cluster cluster) {
    if (!tls.allowsPlain()) {
      return;
    }
    boolean upToDate = cluster.isUpToDate();
    if (cluster.level().isBelow(Level.V1)) {
      hasSeenOldLevel |= upToDate;
    } else if (hasSeenOldLevel || tls.seen().keySet().containsAll(cluster.others())) {
      tls.forbidPlain();
      LOG.info("replicas without TLS are refused from now on");
      mark();
      return;
    }
    if (System.nanoTime() - nextWarningNanos >= 0) {
      nextWarningNanos = System.nanoTime() + TimeUnit.HOURS.toNanos(1);
      LOG.warn(
          "anyone may pose as a replica, without TLS, until all are upgraded and 'vantage upgrade finish' has run");
    }
  }

  private void mark() {
    try {
      Files.createDirectories(marker.getParent());
      Files.write(marker, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.SYNC);
    } catch (IOException e) {
      throw new IllegalStateException(
          "data directory " + marker.getParent() + " cannot be used: " + e, e);
    }
  }
}
