package io.vantage.simulator;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import net.bytebuddy.agent.ByteBuddyAgent;
import org.junit.jupiter.api.Test;

class RewriterTest {
  private static final class Broken {
    static final int VALUE = Integer.parseInt("none");
  }

  /** As of Netty, where the library for the machine is missing. */
  @Test
  void shouldLeaveOutAClassWhoseInitializationHasFailed() {
    assertThatThrownBy(() -> System.out.println(Broken.VALUE))
        .isInstanceOf(ExceptionInInitializerError.class);

    assertThatCode(() ->
            Rewriter.rewrite(
                ByteBuddyAgent.install(), RewriterTest.class, Broken.class, DiskTest.class))
        .doesNotThrowAnyException();
  }
}
