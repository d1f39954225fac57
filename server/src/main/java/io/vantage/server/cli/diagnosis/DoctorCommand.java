package io.vantage.server.cli.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Checks the machine. The checks are a shell script, so that they also run without Java. */
@Command(
    name = "doctor",
    description = {
      "Checks this machine, and says how to fix what is missing.",
      "It fails if Vantage cannot run here."
    },
    footer = "  vantage doctor")
public final class DoctorCommand extends LocalCommand {
  @Option(names = "--json", description = "Prints JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException, InterruptedException {
    return check(json, out()) ? ExitCode.OK : ExitCode.FAILED;
  }

  /** Prints the results of the checks, and returns whether Vantage can run here. */
  static boolean check(boolean json, PrintWriter out) throws IOException, InterruptedException {
    Process doctor =
        new ProcessBuilder("bash", "-s", "--", json ? "--json" : "")
            .redirectErrorStream(true)
            .start();
    try (InputStream script =
            DoctorCommand.class.getResourceAsStream("/io/vantage/server/doctor.sh");
        OutputStream in = doctor.getOutputStream()) {
      script.transferTo(in);
    }
    out.print(new String(doctor.getInputStream().readAllBytes(), UTF_8));
    out.flush();
    return doctor.waitFor() == 0;
  }
}
