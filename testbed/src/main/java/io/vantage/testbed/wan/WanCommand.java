package io.vantage.testbed.wan;

import io.vantage.testbed.wan.WanApi.WanChange;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code vantage wan}, whose subcommands run and change the emulated wide-area network.
 */
@Command(
    name = "wan",
    description = {
      "Emulates a wide-area network for a local cluster.",
      "It adds delays and faults between the replicas, and between replicas and" + " switches."
    },
    footer = {
      "  vantage wan run --topology internet2 --replicas 3 &",
      "  vantage cluster start --replicas 3 --over-wan",
      "  vantage wan delay r2 20"
    },
    subcommands = WanRunCommand.class)
public final class WanCommand {
  private static final String ENDPOINT = "A replica such as r2, or a switch by its datapath ID.";

  @Command(
      description = "Shows the sites, the delays and all changes.",
      footer = {"  vantage wan status"})
  static void status(@Mixin WanRequest emulator) {
    emulator.send(WanApi::status);
  }

  @Command(
      description = {
        "Adds a delay at a replica or between two endpoints.",
        "A delay at a replica applies to everything that is sent to it. A delay between"
            + " two endpoints applies in both directions, and at least one of them must be a"
            + " replica. A delay of 0 removes it."
      },
      footer = {"  vantage wan delay r2 20"})
  static void delay(
      @Mixin WanRequest emulator,
      @Parameters(
              arity = "2..3",
              paramLabel = "ENDPOINT [ENDPOINT] MS",
              hideParamSyntax = true,
              description = "Such as 'r2 20', 'r1 r2 20' or 'r1 5 20', where 5 is the switch s5.")
          List<String> words) {
    double millis = emulator.number(words.getLast(), "ms");
    emulator.change(words.subList(0, words.size() - 1), WanChange.delay(millis));
  }

  @Command(
      description = {
        "Cuts one path, or all paths of an endpoint.",
        "Messages wait until the path is healed."
      },
      footer = {"  vantage wan cut r1 r2"})
  static void cut(
      @Mixin WanRequest emulator,
      @Parameters(arity = "1..2", paramLabel = "ENDPOINT", description = ENDPOINT)
          List<String> ends) {
    emulator.change(ends, WanChange.cutting(true));
  }

  @Command(
      description = {
        "Heals one path, or all paths of an endpoint.",
        "Without arguments, it removes all cuts, added delays and bandwidth limits."
      },
      footer = {"  vantage wan heal r1 r2"})
  static void heal(
      @Mixin WanRequest emulator,
      @Parameters(arity = "0..2", paramLabel = "ENDPOINT", description = ENDPOINT)
          List<String> ends) {
    if (ends == null || ends.isEmpty()) {
      emulator.send(WanApi::heal);
    } else {
      emulator.change(ends, WanChange.cutting(false));
    }
  }

  @Command(
      description = {
        "Limits the bandwidth between two endpoints.",
        "The limit applies in each direction. A limit of 0 removes it."
      },
      footer = {"  vantage wan bandwidth r1 r2 10"})
  static void bandwidth(
      @Mixin WanRequest emulator,
      @Parameters(paramLabel = "ENDPOINT", description = "A replica.") String a,
      @Parameters(paramLabel = "ENDPOINT", description = "A replica or a switch.") String b,
      @Parameters(paramLabel = "MBIT", description = "Megabits per second.") String limit) {
    double megabits = emulator.number(limit, "Mbit/s");
    emulator.change(List.of(a, b), WanChange.bandwidth(megabits));
  }
}
