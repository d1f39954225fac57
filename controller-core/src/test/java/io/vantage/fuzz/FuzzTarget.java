package io.vantage.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.common.primitives.Bytes;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A decoder under attack. {@code scripts/fuzz} lets Jazzer look for inputs on which it throws
 * anything but its refusal, hangs, or allocates much. The tests replay the corpus that Jazzer has
 * left: a resource named after the subclass, with one input in hexadecimal on each line.
 */
public abstract class FuzzTarget {
  /** What an input may allocate, with garbage and Jazzer's own: this, and so much for each byte. */
  private static final int BASE_BYTES = 16 << 20;

  private static final int BYTES_PER_BYTE = 2_000;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static FuzzTarget fuzzed;

  /** Decodes an input and uses the result; returns false if the decoder refuses it. */
  protected abstract boolean accepts(byte[] input) throws Exception;

  /** Called by Jazzer, with the name of the subclass. */
  public static void fuzzerInitialize(String[] arguments) throws ReflectiveOperationException {
    var constructor = Class.forName(arguments[0]).getDeclaredConstructor();
    constructor.setAccessible(true);
    fuzzed = (FuzzTarget) constructor.newInstance();
  }

  /** Called by Jazzer. */
  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    fuzzed.check(input);
  }

  /** Does the same as {@link #accepts}, and fails if that allocates too much. */
  protected final boolean check(byte[] input) throws Exception {
    long allocated = 0;
    for (int attempt = 0; attempt < 2; attempt++) { // the first one may load classes
      long before = THREADS.getCurrentThreadAllocatedBytes();
      boolean accepted = accepts(input.clone());
      allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
      if (allocated <= BASE_BYTES + (long) BYTES_PER_BYTE * input.length) {
        return accepted;
      }
    }
    throw new AssertionError(input.length + " bytes of input allocate " + allocated);
  }

  /** An input whose first line chooses one of several decoders. */
  protected record Addressed(String name, byte[] body) {
    public static Addressed of(byte[] input) {
      int end = Bytes.indexOf(input, (byte) '\n');
      return new Addressed(
          new String(input, 0, Math.max(0, end), ISO_8859_1),
          Arrays.copyOfRange(input, end + 1, input.length));
    }
  }

  @Test
  @Tag("slow")
  protected void shouldAcceptOrRefuseEveryInputOfTheCorpus() throws IOException {
    Set<Boolean> outcomes = new HashSet<>();
    String name = getClass().getSimpleName() + ".hex.gz";
    try (InputStream corpus = new GZIPInputStream(getClass().getResourceAsStream(name))) {
      for (String line : new String(corpus.readAllBytes(), ISO_8859_1).lines().toList()) {
        assertThatCode(() -> outcomes.add(check(HexFormat.of().parseHex(line))))
            .as("input %s", line)
            .doesNotThrowAnyException();
      }
    }
    assertThat(outcomes).as("the corpus has valid and invalid inputs").hasSize(2);
  }
}
