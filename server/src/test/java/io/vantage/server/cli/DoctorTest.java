package io.vantage.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the script with only a few programs in the path. */
class DoctorTest {
  private static final Path SCRIPT =
      Path.of("../server/src/main/resources/io/vantage/server/doctor.sh");
  private static final List<String> TOOLS =
      List.of("awk", "bash", "grep", "head", "id", "nproc", "sed", "sort", "timeout");

  @TempDir private Path programs;

  @BeforeEach
  void installTools() throws IOException {
    for (String tool : TOOLS) {
      install(tool, "exec /usr/bin/" + tool + " \"$@\"");
    }
  }

  private void install(String program, String script) throws IOException {
    Path file = Files.writeString(programs.resolve(program), "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private JsonNode finding(String thing) throws IOException {
    ProcessBuilder doctor = new ProcessBuilder("/usr/bin/bash", SCRIPT.toString(), "--json");
    doctor.environment().put("PATH", programs.toString());
    for (JsonNode each : new JsonMapper().readTree(doctor.start().getInputStream())) {
      if (each.path("thing").asString().equals(thing)) {
        return each;
      }
    }
    throw new AssertionError("no word of " + thing);
  }

  @Test
  void shouldSayWhatToInstall() throws IOException {
    for (String thing : Set.of("Java", "JDK", "Maven")) {
      assertThat(finding(thing).path("state").asString()).as(thing).isEqualTo("bad");
      assertThat(finding(thing).path("remedy").asString()).contains("scripts/install build");
    }
    assertThat(finding("Open vSwitch").path("state").asString()).isEqualTo("limited");
  }

  @Test
  void shouldTellAnOldJavaFromANewOne() throws IOException {
    install("java", "echo 'java full version \"1.8.0_402-b06\"'");
    assertThat(finding("Java").path("state").asString()).isEqualTo("bad");
    install("java", "echo 'openjdk full version \"21.0.2+13\"'");
    assertThat(finding("Java").path("state").asString()).isEqualTo("bad");
    install("java", "echo 'openjdk full version \"25+36\"'");
    assertThat(finding("Java").path("state").asString()).isEqualTo("good");
  }

  @Test
  void shouldTellAnOldMavenFromANewOne() throws IOException {
    install("mvn", "echo 'Apache Maven 3.9.9'");
    assertThat(finding("Maven").path("state").asString()).isEqualTo("bad");
    install("mvn", "echo 'Apache Maven 3.10.3 (4234abd)'");
    assertThat(finding("Maven").path("state").asString()).isEqualTo("good");
  }

  /** As after 'vantage run --http 8282': no replica answers where it usually does. */
  @Test
  void shouldNotMindThatVantageItselfUsesThePorts() throws IOException {
    Process ours = new ProcessBuilder("sh", "-c", "read wait", Main.class.getName()).start();
    try {
      install("ss", "echo 'users:((\"java\",pid=%d,fd=7))'".formatted(ours.pid()));
      assertThat(finding("ports").path("state").asString()).isEqualTo("good");
      assertThat(finding("ports").path("found").asString()).contains("used by Vantage");
    } finally {
      ours.destroy();
    }
  }

  @Test
  void shouldNotBlameOpenVSwitchForRefusingAnOrdinaryUser() throws IOException {
    install("ovs-vsctl", "echo 'database connection failed (Permission denied)' >&2; exit 1");
    install("pgrep", "echo 42");
    install("id", "echo 1000");
    assertThat(finding("ovs-vswitchd").path("found").asString()).isEqualTo("running");

    install("id", "echo 0");
    assertThat(finding("ovs-vswitchd").path("found").asString()).isEqualTo("not responding");

    install("pgrep", "exit 1");
    assertThat(finding("ovs-vswitchd").path("found").asString()).isEqualTo("not running");
  }

  @Test
  void shouldSayHowMininetWorksWithoutADatapathInTheKernel() throws IOException {
    install("ovs-vsctl", "echo 3.1.0");
    JsonNode datapath = finding("datapath");
    if (Files.isDirectory(Path.of("/sys/module/openvswitch"))) {
      assertThat(datapath.path("state").asString()).isEqualTo("good");
    } else {
      assertThat(datapath.path("remedy").asString())
          .containsAnyOf(
              "mininet-topologies/vantage.py", "--controller vantage", "modprobe openvswitch");
    }
  }

  @Test
  void shouldWarnOfABridgeThatFailsOpen() throws IOException {
    install("pgrep", "echo 42");
    install("ovs-vsctl", "case $* in *fail_mode*) echo br7 ;; *) echo 3.1.0 ;; esac");

    assertThat(finding("fail mode").path("remedy").asString())
        .isEqualTo("ovs-vsctl set-fail-mode br7 secure");
  }
}
