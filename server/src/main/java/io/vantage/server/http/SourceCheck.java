package io.vantage.server.http;

import com.google.common.base.Ascii;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.schema.Operation;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Rejects unencrypted requests from other machines, and requests from web pages of other origins.
 * The host name is checked too, because another website can make its own name resolve to this
 * address (DNS rebinding).
 *
 * @param isOwnName returns whether a lower-case host name is a name of this server
 * @param isTrustedOrigin returns whether web pages from another origin may send requests (CORS)
 */
record SourceCheck(Predicate<String> isOwnName, Predicate<String> isTrustedOrigin) {
  private static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";

  void check(HttpExchange exchange) {
    if (exchange.path().equals("/health")) {
      return;
    }
    if (exchange.head.headers().getAll(HttpHeaderNames.HOST).size() > 1) {
      throw ApiException.badRequest("Host", "must be given once");
    }
    String name = nameIn(exchange.host());
    Optional<String> origin = exchange.header(HttpHeaderNames.ORIGIN);
    if (exchange.loopbackAddress().isEmpty() && !exchange.isSecure()) {
      throw ApiException.forbidden("other machines must use HTTPS");
    } else if (!name.equals("localhost")
        && !InetAddresses.isInetAddress(name)
        && !isOwnName.test(name)) {
      throw ApiException.forbidden(
          "the host name " + name + " is neither a replica's nor in http.names");
    } else if (exchange.path().equals(Operation.PREFIX + "proof")) {
      exchange.setHeader(ALLOW_ORIGIN, "*"); // The pages of other replicas ask for it.
    } else if (origin.filter(isTrustedOrigin).isPresent()) {
      exchange.setHeader(ALLOW_ORIGIN, origin.get());
    } else if (origin.isPresent()
        && !origin.get().replaceFirst("^https?://", "").equals(exchange.host())) {
      throw ApiException.forbidden("pages of other origins may not send requests");
    }
  }

  private static String nameIn(String host) {
    try {
      return Ascii.toLowerCase(HostAndPort.fromString(host).getHost());
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("Host", "must be a host name or an address, and a port");
    }
  }
}
