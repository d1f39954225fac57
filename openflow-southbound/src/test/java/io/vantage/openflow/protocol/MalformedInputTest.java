package io.vantage.openflow.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Whatever bytes come, reading ends, in a value or a RuntimeException, and quickly. */
class MalformedInputTest {
  private static final DatapathId DEVICE = new DatapathId(1);
  private static final long SEED = System.nanoTime();

  private static final List<Consumer<ByteBuf>> READERS =
      List.of(
          Hello::negotiate,
          Setup::features,
          Setup::role,
          frame -> Setup.portStatus(frame, DEVICE),
          frame -> Events.packetIn(frame, DEVICE),
          frame -> Events.flowRemoved(frame, DEVICE),
          frame -> Commands.read(frame, DEVICE),
          frame -> MultipartType.DESCRIPTION.read(frame, DEVICE),
          frame -> MultipartType.FLOWS.read(frame, DEVICE),
          frame -> MultipartType.PORT_COUNTERS.read(frame, DEVICE),
          frame -> MultipartType.GROUPS.read(frame, DEVICE),
          frame -> MultipartType.METERS.read(frame, DEVICE),
          frame -> MultipartType.PORTS.read(frame, DEVICE),
          frame -> Errors.read(frame, OpenFlowVersion.OF_1_3));

  private static final int[] TYPES = {0, 1, 6, 10, 11, 12, 13, 14, 15, 17, 19, 25, 29};

  @Test
  void shouldEndOnRandomBytes() {
    Random random = new Random(SEED);
    assertTimeoutPreemptively(
        Duration.ofSeconds(60),
        () -> {
          for (int i = 0; i < 10_000; i++) {
            readAll(randomFrame(random));
          }
        },
        () -> "seed " + SEED);
  }

  private static ByteBuf randomFrame(Random random) {
    byte[] bytes = new byte[8 + random.nextInt(200)];
    if (random.nextBoolean()) {
      random.nextBytes(bytes);
    }
    ByteBuf frame = Unpooled.wrappedBuffer(bytes);
    frame.setByte(0, random.nextBoolean() ? 1 : 4);
    frame.setByte(1, TYPES[random.nextInt(TYPES.length)]);
    frame.setShort(2, bytes.length);
    if (bytes.length > 12) {
      frame.setShort(8, random.nextInt(14));
    }
    for (int flips = random.nextInt(4); flips > 0; flips--) {
      frame.setShort(6 + random.nextInt(bytes.length - 7), random.nextInt(64));
    }
    return frame;
  }

  private static void readAll(ByteBuf frame) {
    for (Consumer<ByteBuf> reader : READERS) {
      try {
        reader.accept(frame);
      } catch (RuntimeException expected) {
        continue;
      }
      assertThat(frame.readerIndex()).as("frame is left alone, seed %s", SEED).isZero();
    }
  }
}
