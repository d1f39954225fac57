package io.vantage.server.switches;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.network.names.PortRef;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Finds Mininet's {@code bw} and {@code delay} on a network interface of this machine. Open vSwitch
 * would delete them to make queues, because an interface has only one root queueing discipline.
 */
final class LinkShaping {
  /** The disciplines of Mininet's TCIntf, which always have these handles. */
  private static final Pattern OF_MININET = Pattern.compile("qdisc ((htb|tbf|hfsc) 5:|netem 10:)");

  private static final int TIMEOUT_SECONDS = 2;

  private LinkShaping() {}

  /** Throws a {@link RefusedException} if Mininet shapes an interface. Blocks for a moment. */
  static void requireNone(String name) {
    if (PortRef.isName(name) && OF_MININET.matcher(disciplinesOf(name)).find()) {
      throw new RefusedException(
          ("a queue would end the bw and delay that Mininet has given port %s. Create its link without them, and limit"
                  + " its rate with --port-kbps. Or give them up with: sudo tc qdisc del dev %1$s root")
              .formatted(name));
    }
  }

  private static String disciplinesOf(String name) {
    try {
      Process tc =
          new ProcessBuilder("tc", "qdisc", "show", "dev", name).redirectErrorStream(true).start();
      CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .execute(tc::destroyForcibly);
      return new String(tc.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      return ""; // Without tc, Mininet cannot have shaped the link either.
    }
  }
}
