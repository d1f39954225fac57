package io.vantage.simulator;

import static java.util.Map.entry;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.OffsetTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SimulationTest {
  @Test
  void shouldLetAnHourPassInNoTime() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      long passed =
          simulation.run(() -> {
            long begin = System.nanoTime();
            TimeUnit.HOURS.sleep(1);
            return System.nanoTime() - begin;
          });

      assertThat(Duration.ofNanos(passed)).isEqualTo(Duration.ofHours(1));
    }
  }

  @Test
  void shouldRunWhatIsScheduledInOrder() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      List<String> seen =
          simulation.run(() -> {
            List<String> order = new ArrayList<>();
            ScheduledExecutorService timer = new ScheduledThreadPoolExecutor(1);
            timer.schedule(() -> order.add("late"), 2, TimeUnit.MINUTES);
            timer.schedule(() -> order.add("soon"), 1, TimeUnit.MINUTES);
            timer.execute(() -> order.add("now"));
            Thread.sleep(180_000);
            return order;
          });

      assertThat(seen).containsExactly("now", "soon", "late");
    }
  }

  @Test
  void shouldTerminateAPoolOnceItHasNothingLeftToDo() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      boolean terminated =
          simulation.run(() -> {
            ScheduledExecutorService pool = new ScheduledThreadPoolExecutor(1);
            pool.scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.SECONDS);
            pool.schedule(() -> {}, 1, TimeUnit.HOURS).cancel(false);
            Thread.sleep(2500);
            pool.shutdown();
            return pool.awaitTermination(1, TimeUnit.MINUTES);
          });

      assertThat(terminated).isTrue();
    }
  }

  /** One stack for all would wake the first only after the second. */
  @Test
  void shouldWakeThoseThatBlockWhenTheyAreDue() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      List<String> seen =
          simulation.run(() -> {
            List<String> order = new ArrayList<>();
            CountDownLatch done = new CountDownLatch(2);
            for (int seconds : List.of(1, 3)) {
              Executors.newSingleThreadExecutor()
                  .execute(() -> {
                    simulation.sleep(Duration.ofSeconds(seconds));
                    order.add(seconds + " at " + simulation.now() / 1_000_000_000);
                    done.countDown();
                  });
            }
            done.await();
            return order;
          });

      assertThat(seen).containsExactly("1 at 1", "3 at 3");
    }
  }

  @Test
  void shouldEndAWaitByItsDeadline() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      CompletableFuture<String> never = new CompletableFuture<>();

      assertThatThrownBy(() -> simulation.run(() -> never.get(10, TimeUnit.DAYS)))
          .isInstanceOf(TimeoutException.class);
    }
  }

  @Test
  void shouldDependOnTheSeedAlone() throws Exception {
    assertThat(trace(7)).isEqualTo(trace(7)).isNotEqualTo(trace(8));
  }

  private static long trace(long seed) throws Exception {
    try (Simulation simulation = new Simulation(seed)) {
      return simulation.run(() -> {
        Random random = new Random();
        ScheduledExecutorService pool = Executors.newScheduledThreadPool(3, Thread::new);
        for (int i = 0; i < 100; i++) {
          pool.schedule(
              () -> simulation.trace("drew " + random.nextInt()), i, TimeUnit.MILLISECONDS);
        }
        Thread.sleep(1000);
        return simulation.runHash();
      });
    }
  }

  @Test
  void shouldNotLetRealityIn() {
    Map<String, Callable<?>> leaks =
        Map.ofEntries(
            entry("Date.<init>", () -> new Date()),
            entry("Calendar.getInstance", () -> Calendar.getInstance()),
            entry("OffsetTime.now", () -> OffsetTime.now()),
            entry("InstantSource.system", () -> InstantSource.system()),
            entry("Files.getLastModifiedTime", () -> Files.getLastModifiedTime(Path.of("."))),
            entry("Collections.shuffle", () -> shuffled(new ArrayList<>(List.of(1, 2)))),
            entry("RandomGenerator.getDefault", () -> RandomGenerator.getDefault()),
            entry("IntStream.parallel", () -> IntStream.range(0, 9).parallel().sum()),
            entry("ArrayList.parallelStream", () -> new ArrayList<>().parallelStream().count()),
            entry("LinkedBlockingQueue.poll", () -> new LinkedBlockingQueue<>().poll(1, SECONDS)),
            entry("Semaphore.tryAcquire", () -> new Semaphore(0).tryAcquire(1, SECONDS)),
            entry("Condition.awaitNanos", () -> new ReentrantLock().newCondition().awaitNanos(1)),
            entry("LockSupport.parkNanos", Executors.callable(() -> LockSupport.parkNanos(1))));

    leaks.forEach(SimulationTest::assertRefused);
  }

  private static List<Integer> shuffled(List<Integer> list) {
    Collections.shuffle(list);
    return list;
  }

  private static void assertRefused(String method, Callable<?> leak) {
    try (Simulation simulation = new Simulation(1)) {
      assertThatThrownBy(() -> simulation.run(leak))
          .rootCause()
          .isInstanceOf(NotSimulatedError.class)
          .hasMessageContaining(method);
    }
  }

  @Test
  void shouldNotLetVirtualThreadsIn() {
    assertRefused("startVirtualThread", () -> Thread.startVirtualThread(() -> {}));
    assertRefused("OfVirtual.start", () -> Thread.ofVirtual().start(() -> {}));
    assertRefused(
        "newVirtualThreadPerTaskExecutor", () -> Executors.newVirtualThreadPerTaskExecutor());
  }

  @Test
  void shouldSleepForADurationInSimulatedTime() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      Callable<Instant> sleep =
          () -> {
            Thread.sleep(Duration.ofHours(1));
            return Instant.now();
          };

      assertThat(simulation.run(sleep)).isEqualTo("2023-11-14T23:13:20Z");
    }
  }

  @Test
  void shouldNotLetRealityInByReference() {
    assertRefused("Math.random", () -> called(Math::random));
    assertRefused("LocalDateTime.now", () -> called(LocalDateTime::now));
    assertRefused("Date.<init>", () -> called(Date::new));
    assertRefused("CompletableFuture.runAsync", () -> passed(CompletableFuture::runAsync));
  }

  @Test
  void shouldNotLetRealityInBySideDoors() {
    assertRefused("Random.<init>", () -> new Random() {}.nextInt());
    assertRefused("StrictMath.random", () -> StrictMath.random());
    assertRefused("SecureRandom.generateSeed", () -> new SecureRandom().generateSeed(4));
    assertRefused(
        "RuntimeMXBean.getUptime", () -> ManagementFactory.getRuntimeMXBean().getUptime());
  }

  /** As that of a static field is, if a test in real time has loaded its class. */
  @Test
  void shouldShowVirtualTimeOnAClockThatWasCreatedOutside() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      Clock clock = called(() -> Clock.systemUTC());

      assertThat(simulation.run(clock::instant)).isEqualTo("2023-11-14T22:13:20Z");
    }
  }

  private static <T> T called(Supplier<T> reference) {
    return reference.get();
  }

  private static Future<Void> passed(Function<Runnable, Future<Void>> reference) {
    return reference.apply(() -> {});
  }

  @Test
  void shouldAllowCallsThatAreGivenAClock() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      assertThat(simulation.run(() -> LocalDateTime.now(Clock.systemUTC())))
          .isEqualTo("2023-11-14T22:13:20");
    }
  }

  @Test
  void shouldWaitForFuturesOfAnyType() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      String result =
          simulation.run(() -> {
            ScheduledFuture<String> timer =
                Executors.newScheduledThreadPool(1).schedule(() -> "done", 1, TimeUnit.HOURS);
            FutureTask<String> task = new FutureTask<>(() -> timer.get(2, TimeUnit.HOURS));
            new Thread(task).start();
            Callable<String> reference = task::get;
            return reference.call();
          });

      assertThat(result).isEqualTo("done");
    }
  }

  @Test
  void shouldRunAsynchronousStagesItself() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      CompletableFuture<Void> done = CompletableFuture.completedFuture(null);

      assertThat(simulation.run(() -> done.thenApplyAsync(v -> Simulation.current()).get()))
          .contains(simulation);
    }
  }

  private static final class Worker extends Thread {}

  @Test
  void shouldNotStartThreadsOfOtherTypes() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      assertThatThrownBy(() ->
              simulation.run(() -> {
                new Worker().start();
                return null;
              }))
          .rootCause()
          .isInstanceOf(NotSimulatedError.class);
    }
  }

  @Test
  void shouldFailWithWhatAnEventThrows() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      assertThatThrownBy(() ->
              simulation.run(() -> {
                simulation.at(
                    1,
                    () -> {
                      throw new IllegalArgumentException("broken");
                    });
                simulation.sleep(Duration.ofSeconds(1));
                return null;
              }))
          .hasRootCauseMessage("broken");
    }
  }

  @Test
  void shouldReportADeadlock() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      assertThatThrownBy(() -> simulation.run(() -> new CompletableFuture<>().get()))
          .hasRootCauseMessage("deadlock: all threads wait, and no event is scheduled");
    }
  }

  @Test
  void shouldDropWhatAKilledMachineWasDoing() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      List<String> seen =
          simulation.run(() -> {
            List<String> done = new ArrayList<>();
            Machine machine = new Machine(simulation, "m", 1, thread -> 1_000_000);
            machine.execute(
                "worker",
                () -> {
                  done.add("begun");
                  simulation.sleep(Duration.ofSeconds(2));
                  done.add("ended");
                });
            simulation.sleep(Duration.ofSeconds(1));
            machine.kill();
            simulation.sleep(Duration.ofSeconds(9));
            return done;
          });

      assertThat(seen).containsExactly("begun");
    }
  }

  /** How many of a machine's tasks of a millisecond end within a second, and how busy it was. */
  private static double[] tasksPerSecond(Consumer<Machine> condition) throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      return simulation.run(() -> {
        Machine machine = new Machine(simulation, "m", 1, thread -> 1_000_000);
        condition.accept(machine);
        AtomicInteger done = new AtomicInteger();
        for (int i = 0; i < 5_000; i++) {
          machine.execute("worker", done::incrementAndGet);
        }
        simulation.sleep(Duration.ofSeconds(1));
        return new double[] {done.get(), machine.utilisation()};
      });
    }
  }

  @Test
  void shouldSlowAProcessDownWhoseCoresAreUsedOrLimited() throws Exception {
    double[] alone = tasksPerSecond(machine -> {});
    double[] contended = tasksPerSecond(machine -> machine.contention(0.75));
    double[] limited = tasksPerSecond(machine -> machine.limit(0.2));

    assertThat(alone[0]).isCloseTo(1000, withinPercentage(5));
    assertThat(contended[0]).isCloseTo(250, withinPercentage(10));
    assertThat(limited[0]).isCloseTo(200, withinPercentage(10));
    assertThat(List.of(alone[1], contended[1], limited[1])).allMatch(busy -> busy > 0.95);
  }

  @Test
  void shouldHoldUpEvenAShortTaskWhileACompetingProcessHasTheCore() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      long ranAtNanos =
          simulation.run(() -> {
            Machine machine = new Machine(simulation, "m", 1, thread -> 1_000);
            machine.contention(0.8);
            CompletableFuture<Long> ranAt = new CompletableFuture<>();
            machine.execute("worker", () -> ranAt.complete(simulation.now()));
            return ranAt.join();
          });

      assertThat(ranAtNanos).isBetween(8_000_000L, 8_002_000L);
    }
  }
}
