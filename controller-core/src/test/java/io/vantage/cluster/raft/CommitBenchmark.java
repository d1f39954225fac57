package io.vantage.cluster.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.raft.engine.ReplicatedService;
import io.vantage.cluster.tls.PeerTls;
import io.vantage.cluster.transport.TcpTransport;
import io.vantage.cluster.transport.Transport;
import io.vantage.network.LocalView;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkTypes;
import io.vantage.network.StateKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the commits of two built checkouts; {@code scripts/compare-commits} starts it. Each runs
 * three replicas in a JVM of its own, over TCP and on disk. They take turns, so that both meet the
 * same noise.
 */
public final class CommitBenchmark {
  private static final Duration TURN = Duration.ofMillis(250);
  private static final String RESULT = "result ";

  /** What is measured: who proposes, how many updates at once, and what it waits for. */
  private enum Case {
    LEADER("one in flight at the leader", true, 1),
    FOLLOWER("one in flight at another replica", false, 1),
    VISIBLE("the same, until applied there", false, 1),
    LOAD("64 in flight at the leader", true, 64),
    FAR_LOAD("64 in flight at another replica", false, 64),
    FLOOD("512 in flight at the leader", true, 512);

    final String title;
    final boolean atLeader;
    final int window;

    Case(String title, boolean atLeader, int window) {
      this.title = title;
      this.atLeader = atLeader;
      this.window = window;
    }
  }

  /** The sum of the turns of one checkout in one case. */
  private static final class Figures {
    private final List<Long> nanos = new ArrayList<>();
    private long updates;
    private long wallNanos;
    private long cpuNanos;
    private long switches;

    void add(long[] turn) {
      updates += turn[0];
      wallNanos += turn[1];
      cpuNanos += turn[2];
      switches += turn[3];
      Arrays.stream(turn).skip(4).forEach(nanos::add);
    }

    double millis(double quantile) {
      nanos.sort(null);
      return nanos.get((int) (quantile * nanos.size())) / 1e6;
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "median %6.2f ms, p99 %6.2f ms, %7.0f updates/s; each: %6.1f us CPU, %5.2f thread switches",
          millis(0.5),
          millis(0.99),
          updates * 1e9 / wallNanos,
          cpuNanos / 1e3 / updates,
          switches / (double) updates);
    }
  }

  /** The JVM of a checkout. */
  private record Contender(Process process, BufferedReader results, PrintStream orders) {
    static Contender start(Path checkout, Path directory, String credentials) throws IOException {
      // Only the class Replicas is taken from this checkout.
      String classes =
          "%1$s/controller-core/target/test-classes:%1$s/controller-core/target/classes:%1$s/testbed/target/lib/*:%2$s"
              .formatted(checkout, System.getProperty("java.class.path"));
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "--add-opens=java.base/java.util=ALL-UNNAMED",
                  "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",
                  "-XX:TieredStopAtLevel=1", // else the compiler is what is measured
                  "-XX:CompileThresholdScaling=0.1",
                  "-XX:+UseSerialGC",
                  "-Xms512m",
                  "-cp",
                  classes,
                  Replicas.class.getName(),
                  directory.toString(),
                  credentials)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      return new Contender(
          process, process.inputReader(), new PrintStream(process.getOutputStream(), true, UTF_8));
    }

    long[] turn(Case what) throws IOException {
      orders.println(what);
      String line =
          results.lines().filter(each -> each.startsWith(RESULT)).findFirst().orElseThrow();
      return Stream.of(line.split(" ")).skip(1).mapToLong(Long::parseLong).toArray();
    }
  }

  private CommitBenchmark() {}

  /**
   * Arguments: the old checkout, the new one, the number of turns, and credentials if the new one
   * is to use TLS.
   */
  public static void main(String[] args) throws Exception {
    Path directory = Files.createTempDirectory("commits");
    Contender old = Contender.start(Path.of(args[0]), directory.resolve("old"), "");
    Contender now =
        Contender.start(Path.of(args[1]), directory.resolve("new"), args.length > 3 ? args[3] : "");
    try {
      for (int i = 0; i < 2 * Case.values().length; i++) { // warms up
        old.turn(Case.values()[i / 2]);
        now.turn(Case.values()[i / 2]);
      }
      for (Case what : Case.values()) {
        Figures before = new Figures();
        Figures after = new Figures();
        for (int i = 0; i < Integer.parseInt(args[2]); i++) {
          before.add(old.turn(what));
          after.add(now.turn(what));
        }
        System.out.printf(
            Locale.ROOT,
            "%s: %.2f of the old median%n  old: %s%n  new: %s%n",
            what.title,
            after.millis(0.5) / before.millis(0.5),
            before,
            after);
      }
    } finally {
      old.process.destroyForcibly().waitFor();
      now.process.destroyForcibly().waitFor();
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  /** TLS with the files of {@code vantage init}. */
  private static final class Encrypted {
    static Transport transport(Path files) {
      return (local, members, receiver) -> {
        try {
          String key = Files.readString(files.resolve(local + ".key")).replaceAll("-.*-", "");
          PeerTls tls = new PeerTls(false);
          tls.use(
              local,
              KeyFactory.getInstance("EC")
                  .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(key))),
              certificate(files.resolve(local + ".crt")),
              certificate(files.resolve("ca.crt")));
          return new TcpTransport(tls).open(local, members, receiver);
        } catch (IOException | GeneralSecurityException e) {
          throw new IllegalStateException(e);
        }
      };
    }

    private static List<X509Certificate> certificate(Path file)
        throws IOException, GeneralSecurityException {
      try (InputStream in = Files.newInputStream(file)) {
        return List.of(
            (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in));
      }
    }
  }

  /** Runs a turn for each line of its input. May use only what both checkouts have. */
  static final class Replicas {
    private static final PartitionId P1 = PartitionId.data(1);
    private static final int MOST_SAMPLES = 1000;

    private Replicas() {}

    public static void main(String[] args) throws Exception {
      LocalCluster cluster =
          new LocalCluster(
              3,
              Path.of(args[0]),
              args[1].isEmpty() ? new TcpTransport() : Encrypted.transport(Path.of(args[1])),
              each -> each);
      cluster.services((id, onStop) -> new ReplicatedService(machine(id), true, onStop));
      cluster.start();
      BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = orders.readLine(); line != null; line = orders.readLine()) {
        Case what = Case.valueOf(line);
        ReplicaId at = what.atLeader ? cluster.leader(P1) : cluster.follower(P1);
        Map<Path, Long> before = switches();
        long cpu = cpuNanos();
        long begin = System.nanoTime();
        PartitionLog log = cluster.log(at, P1);
        List<Long> nanos = what.window == 1 ? oneByOne(log, what) : many(log, what.window);
        List<Long> result =
            new ArrayList<>(
                List.of(
                    (long) nanos.size(),
                    System.nanoTime() - begin,
                    cpuNanos() - cpu,
                    switchesSince(before)));
        for (int i = 0; i < nanos.size(); i += 1 + nanos.size() / MOST_SAMPLES) {
          result.add(nanos.get(i));
        }
        System.out.println(
            RESULT + result.stream().map(String::valueOf).collect(Collectors.joining(" ")));
      }
      System.exit(0);
    }

    private static StateMachine machine(PartitionId id) {
      return new LocalView(id.isSystem() ? List.of(id) : List.of(PartitionId.SYSTEM, id))
          .stateMachine(id);
    }

    /** Overwrites one of a thousand entries of an app. */
    private static byte[] update(long number) {
      StateKey key = new StateKey("bench", "values", "key" + number % 1000);
      return NetworkTypes.CODEC.encode(
          new NetworkCommand.PutState(
              P1, key, "value" + number, NetworkCommand.PutState.ANY_VERSION));
    }

    private static List<Long> oneByOne(PartitionLog log, Case what) {
      List<Long> nanos = new ArrayList<>();
      long end = System.nanoTime() + TURN.toNanos();
      for (long begin = System.nanoTime(); begin - end < 0; begin = System.nanoTime()) {
        long index = log.propose(update(begin)).join().index();
        if (what == Case.VISIBLE) {
          log.awaitApplied(index, Duration.ofSeconds(10)).join();
        }
        nanos.add(System.nanoTime() - begin);
      }
      return nanos;
    }

    private static List<Long> many(PartitionLog log, int window) throws InterruptedException {
      Load load = new Load("", () -> log, Replicas::update, true).withoutPause().start(window);
      TimeUnit.NANOSECONDS.sleep(TURN.toNanos());
      load.stop();
      while (!load.isIdle()) {
        TimeUnit.MILLISECONDS.sleep(1);
      }
      if (!load.failed().isEmpty()) {
        throw new IllegalStateException(load.failed().get(0));
      }
      return Arrays.stream(load.sortedNanos()).boxed().toList();
    }

    private static long cpuNanos() {
      return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    private static long switchesSince(Map<Path, Long> before) throws IOException {
      return switches().entrySet().stream()
          .mapToLong(now -> now.getValue() - before.getOrDefault(now.getKey(), 0L))
          .sum();
    }

    /** Returns how often each thread of this process has gone to sleep; needs Linux. */
    private static Map<Path, Long> switches() throws IOException {
      Map<Path, Long> counts = new HashMap<>();
      try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
        for (Path thread : threads.toList()) {
          try {
            Files.readAllLines(thread.resolve("status")).stream()
                .filter(line -> line.startsWith("voluntary"))
                .forEach(line -> counts.put(thread, Long.valueOf(line.replaceAll("\\D", ""))));
          } catch (IOException ended) {
            // It counts no longer.
          }
        }
      }
      return counts;
    }
  }
}
