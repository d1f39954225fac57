package io.vantage.server.http;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The body of a response that is sent in parts. It is thread-safe, and no method blocks. */
public final class ResponseStream {
  private final ClientConnection connection;
  private final RequestReader reader;

  ResponseStream(ClientConnection connection, RequestReader reader) {
    this.connection = connection;
    this.reader = reader;
  }

  /**
   * Sends a part. The result is true when the kernel has it, and false if the client has left. What
   * depends on the result must not block.
   */
  public CompletableFuture<Boolean> write(byte[] part) {
    return connection.send(new DefaultHttpContent(Unpooled.wrappedBuffer(part)), part.length);
  }

  /** Returns the size of the parts that the kernel has not accepted yet. */
  public long unsentBytes() {
    return connection.unsentBytes();
  }

  /** Sets the time after which a client that accepts no data is disconnected. */
  public void setStallTimeout(Duration timeout) {
    connection.setIdleTimeout(timeout);
  }

  /** Runs a task, which must not block, when the connection has closed. */
  public void onDisconnect(Runnable task) {
    connection.execute(() -> connection.channel.closeFuture().addListener(_ -> task.run()));
  }

  /** Ends the response after the parts so far. Call this once. */
  public void end() {
    connection.execute(() -> reader.end(LastHttpContent.EMPTY_LAST_CONTENT));
  }
}
