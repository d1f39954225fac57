package io.vantage.server.http;

import static java.util.function.Predicate.not;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.vantage.concurrent.Async;
import io.vantage.model.InvalidFieldException;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.names.UnknownNameException;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.ProblemDetails;
import io.vantage.server.api.schema.TooManyErrorsException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the failures of requests as problem documents (RFC 9457). */
final class Problems {
  private static final Logger LOG = LoggerFactory.getLogger(Problems.class);

  private Problems() {}

  /** Sets the response to a failed request. */
  static void respond(HttpExchange exchange, Throwable failure) {
    ApiException error = toApiException(Async.unwrap(failure), exchange);
    if (exchange.content() instanceof HttpExchange.Open) {
      return; // The response has begun.
    }
    int status = error.status();
    if (status == ApiException.UNAUTHORIZED) {
      exchange.setHeader("WWW-Authenticate", "Bearer realm=\"vantage\"");
    }
    ProblemDetails problem =
        new ProblemDetails(
            "about:blank",
            HttpResponseStatus.valueOf(status).reasonPhrase(),
            status,
            error.getMessage(),
            exchange.path(),
            Optional.of(error.errors()).filter(not(List::isEmpty)));
    exchange.setStatus(status);
    exchange.respond("application/problem+json", Json.write(problem));
  }

  private static ApiException toApiException(Throwable failure, HttpExchange exchange) {
    return switch (failure) {
      case ApiException known -> known;
      case CommandRejectedException rejected -> ApiException.conflict(rejected.getMessage());
      case InvalidFieldException invalid ->
          ApiException.badRequest(invalid.field(), invalid.getMessage());
      case UnknownNameException unknown -> ApiException.notFound(unknown.getMessage());
      case TooManyErrorsException many -> ApiException.badRequest(many.errors);
      default -> {
        LOG.error("{} {} failed", exchange.method(), exchange.path(), failure);
        yield new ApiException(500, "internal error. See this replica's log");
      }
    };
  }
}
