package io.vantage.devtools.faults;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.LoggingEvent;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.simulated.LogPrefix;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class FaultTestCommandTest {
  /** Any of these would otherwise end with 'nothing found'. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "--minutes=0",
        "--jobs=0",
        "--replicas=3,0",
        "--replicas=1000",
        "--seeds=3..1",
        "--seeds=1..1 --log=nonsense",
        "--seed=1 --seeds=1..3",
        "--seeds=1..1 --minutes=1",
        "--seeds=1..1 --steps=steps",
        "--seed=1 --steps=no/such/directory/steps"
      })
  void shouldRefuseWhatWouldTryNothing(String arguments) {
    StringWriter errors = new StringWriter();
    CommandLine command = new CommandLine(new FaultTestCommand()).setErr(new PrintWriter(errors));

    assertThat(command.execute(arguments.split(" "))).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(errors.toString()).contains("--");
  }

  /** Exit code 1 would report a violation; a full disk would crash the JVM. */
  @Test
  void shouldNotRunWithoutRoomForTheFiles() {
    StringWriter errors = new StringWriter();
    CommandLine command = new CommandLine(new FaultTestCommand()).setErr(new PrintWriter(errors));

    assertThat(command.execute("--jobs=2000000000")).isEqualTo(2);
    assertThat(errors.toString()).contains("simulated replicas need 128000000000 MB");
  }

  @Test
  void shouldTryOtherNewSeedsThanARunAtTheSameTime() {
    assertThat(FaultTestCommand.randomSeeds()).isNotEqualTo(FaultTestCommand.randomSeeds());
  }

  @Test
  void shouldLogTheTimeOfTheSimulationAndTheMachine() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      String place =
          simulation.run(() -> {
            simulation.sleep(Duration.ofMillis(1500));
            return new LogPrefix().convert(new LoggingEvent());
          });

      assertThat(place).isEqualTo("    1.500 s  outside");
    }
  }
}
