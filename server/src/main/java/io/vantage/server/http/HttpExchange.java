package io.vantage.server.http;

import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_LENGTH;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_TYPE;
import static io.netty.handler.codec.http.HttpHeaderNames.DATE;
import static io.netty.handler.codec.http.HttpHeaderNames.HOST;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Suppliers;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.schema.Route;
import io.vantage.server.security.Token;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One HTTP request and its response. The response is sent when the handler has finished, unless the
 * handler has begun an event stream or a WebSocket. Only one thread may use an exchange at a time.
 */
public final class HttpExchange {
  private static final Supplier<String> NOW =
      Suppliers.memoizeWithExpiration(
          () -> DateFormatter.format(Date.from(Instant.now())), Duration.ofSeconds(1));

  /** The limit of the request line bounds the parameters. Netty would drop the rest silently. */
  private static final QueryStringDecoder.Builder QUERIES =
      QueryStringDecoder.builder().semicolonIsNormalChar(true).maxParams(Integer.MAX_VALUE);

  private static final Pattern SCHEME_AND_HOST = Pattern.compile("https?://([\\w.:\\[\\]-]+)(?=/)");

  /** The body of a response. */
  sealed interface Content {}

  record Bytes(byte[] all) implements Content {}

  record Generated(InputStream source, long retainedBytes) implements Content {}

  /** The handler writes to the connection by itself. */
  enum Open implements Content {
    EVENT_STREAM,
    WEB_SOCKET
  }

  final io.netty.handler.codec.http.HttpRequest head;
  final IncomingBody body;
  final ClientConnection connection;
  private final RequestReader reader;
  private final QueryStringDecoder target;
  private final HttpHeaders responseHeaders = new DefaultHttpHeaders();

  private String template = "";
  private Map<String, String> pathParameters = Map.of();
  private Optional<Token> caller = Optional.empty();
  private int status = HttpResponseStatus.OK.code();
  private Content content = new Bytes(new byte[0]);

  HttpExchange(
      io.netty.handler.codec.http.HttpRequest head,
      IncomingBody body,
      ClientConnection connection,
      RequestReader reader) {
    this.head = head;
    this.body = body;
    this.connection = connection;
    this.reader = reader;
    // Netty reads the request line as Latin-1, but curl sends UTF-8 without escaping it.
    String uri = new String(head.uri().getBytes(ISO_8859_1), UTF_8);
    Matcher absolute = SCHEME_AND_HOST.matcher(uri);
    if (absolute.lookingAt()) {
      head.headers().set(HOST, absolute.group(1)); // RFC 9112, section 3.2.2
      uri = uri.substring(absolute.end());
    }
    this.target = QUERIES.build(uri);
  }

  // ---- the request

  public String method() {
    return head.method().name();
  }

  /** Returns the path and the query, as the client has sent them. */
  public String target() {
    return target.uri();
  }

  /** Returns the path, without decoding it. */
  public String path() {
    return target.rawPath();
  }

  /** Returns the path of the matching route, which has the names of its parameters in braces. */
  public String template() {
    return template;
  }

  /** Returns the decoded parameters in the path, by name. */
  public Map<String, String> pathParameters() {
    return pathParameters;
  }

  void setRoute(String template, Map<String, String> pathParameters) {
    this.template = template;
    this.pathParameters = pathParameters;
  }

  /** Returns the values of each query parameter. Fails with status 400 if one cannot be decoded. */
  public Map<String, List<String>> query() {
    try {
      return target.parameters();
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("query", "has a broken escape. Write a percent sign as %25");
    }
  }

  /** Returns the first value of a query parameter. */
  public Optional<String> query(String name) {
    return Optional.ofNullable(query().get(name)).map(List::getFirst);
  }

  public Optional<String> header(CharSequence name) {
    return Optional.ofNullable(head.headers().get(name));
  }

  /** Returns the media type of the request's body, or an empty string. */
  public String contentType() {
    return head.headers().get(CONTENT_TYPE, "");
  }

  /** Returns the host and the port that the client has named. HTTP/1.0 need not name them. */
  public String host() {
    return header(HOST)
        .orElseGet(() ->
            HostAndPort.fromParts(
                    InetAddresses.toAddrString(connection.local.getAddress()),
                    connection.local.getPort())
                .toString());
  }

  /** Returns whether the connection uses TLS. */
  public boolean isSecure() {
    return connection.channel.pipeline().get(SslHandler.class) != null;
  }

  /** Returns the server's address, if the request has come from the same machine. */
  public Optional<InetSocketAddress> loopbackAddress() {
    return Optional.of(connection.local)
        .filter(_ -> connection.remote.getAddress().isLoopbackAddress());
  }

  /** Returns the token that has authenticated the request, unless it has none or needs none. */
  public Optional<Token> caller() {
    return caller;
  }

  void setCaller(Token token) {
    caller = Optional.of(token);
  }

  /** Returns the body. The future completes on a worker, or fails with an {@link ApiException}. */
  CompletableFuture<byte[]> receiveBody(int maxBytes) {
    return body.receive(maxBytes);
  }

  // ---- the response

  int status() {
    return status;
  }

  public void setStatus(int status) {
    this.status = status;
  }

  public void setHeader(CharSequence name, String value) {
    responseHeaders.set(name, value);
  }

  public void respond(String mediaType, byte[] bytes) {
    setHeader(CONTENT_TYPE, mediaType);
    content = new Bytes(bytes);
  }

  /**
   * Sets a response that is generated while it is being sent.
   *
   * @param retainedBytes the approximate memory that the response occupies until it has been sent
   */
  void respond(String mediaType, InputStream source, long retainedBytes) {
    setHeader(CONTENT_TYPE, mediaType);
    content = new Generated(source, retainedBytes);
  }

  Content content() {
    return content;
  }

  /** Begins to respond with server-sent events. The caller must end the stream. */
  public ResponseStream beginEventStream() {
    setHeader(CONTENT_TYPE, Route.EVENT_STREAM);
    // Otherwise, caches and proxies would buffer the stream.
    setHeader("Cache-Control", "no-store");
    setHeader("X-Accel-Buffering", "no");
    content = Open.EVENT_STREAM;
    return sendHead();
  }

  boolean isEventStream() {
    return content == Open.EVENT_STREAM;
  }

  /** Turns the connection into a WebSocket. The function runs on the connection's event loop. */
  public void upgrade(int maxMessageBytes, Function<WebSocket, WebSocket.Listener> onOpen) {
    WebSocket.accept(this, reader, maxMessageBytes, onOpen);
    status = HttpResponseStatus.SWITCHING_PROTOCOLS.code();
    content = Open.WEB_SOCKET;
  }

  /** Sends the response with all of its body. */
  void send(byte[] bytes) {
    responseHeaders.setInt(CONTENT_LENGTH, bytes.length).set(DATE, NOW.get());
    HttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(status),
            wantsOnlyHead() ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(bytes),
            responseHeaders,
            EmptyHttpHeaders.INSTANCE);
    connection.execute(() -> reader.begin(response, /* endsWithConnection= */ false));
  }

  boolean wantsOnlyHead() {
    return method().equals("HEAD");
  }

  /** Sends the head of a response whose length is unknown. */
  ResponseStream sendHead() {
    HttpResponse response =
        new DefaultHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(status),
            responseHeaders.set(DATE, NOW.get()));
    boolean isChunked = head.protocolVersion().isKeepAliveDefault() && !wantsOnlyHead();
    HttpUtil.setTransferEncodingChunked(response, isChunked);
    // An event stream ends when its client or the replica leaves, so nothing can follow it.
    boolean endsWithConnection = !isChunked || isEventStream();
    connection.execute(() -> reader.begin(response, endsWithConnection));
    return new ResponseStream(connection, reader);
  }
}
