package io.vantage.server.api;

import static java.util.stream.Collectors.joining;

import io.vantage.server.api.schema.FieldError;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.apache.commons.lang3.StringUtils;

/**
 * Reports that a request has failed. The server turns it into {@link ProblemDetails}, and the
 * client throws it again with the same status and message.
 */
public final class ApiException extends RuntimeException {
  public static final int UNAUTHORIZED = 401;
  public static final int FORBIDDEN = 403;
  public static final int NOT_FOUND = 404;
  public static final int PRECONDITION_FAILED = 412;
  public static final int UNAVAILABLE = 503;
  public static final int TIMEOUT = 504;

  private static final int MAX_LISTED = 20;
  private static final int MAX_DETAIL_LENGTH = 4000;

  private final int status;
  private final transient List<FieldError> errors;

  public ApiException(int status, String detail) {
    this(status, detail, List.of());
  }

  public ApiException(int status, String detail, List<FieldError> errors) {
    super(StringUtils.abbreviateMiddle(detail, " ... ", MAX_DETAIL_LENGTH));
    this.status = status;
    this.errors = List.copyOf(errors);
  }

  /** Returns the error for a request with these invalid parts, of which there is at least one. */
  public static ApiException badRequest(List<FieldError> errors) {
    FieldError first = errors.get(0);
    String more = errors.size() == 1 ? "" : " (and " + (errors.size() - 1) + " more)";
    return new ApiException(400, first.field() + ": " + first.rule() + more, errors);
  }

  public static ApiException badRequest(String field, String rule) {
    return badRequest(List.of(new FieldError(field, rule)));
  }

  /** Fails with status 400 if there are errors. */
  public static void check(List<FieldError> errors) {
    if (!errors.isEmpty()) {
      throw badRequest(errors);
    }
  }

  /** Returns the error for a request without a valid token. */
  public static ApiException unauthorized(String detail) {
    return new ApiException(UNAUTHORIZED, detail);
  }

  /** Returns the error for a request that its sender may never make. */
  public static ApiException forbidden(String detail) {
    return new ApiException(FORBIDDEN, detail);
  }

  public static ApiException notFound(String detail) {
    return new ApiException(NOT_FOUND, detail);
  }

  /**
   * Returns the error for a missing object, with a list of those that exist.
   *
   * @param prefix the start of the message, for example {@code no switch}
   */
  public static ApiException notFound(String prefix, Object name, Collection<?> existing) {
    return notFound(prefix + " " + name + ". " + listExisting(existing));
  }

  /** Returns the item with this name, or fails with status 404. */
  public static <T> T find(
      String prefix, String name, Collection<T> all, Function<T, String> nameOf) {
    return all.stream()
        .filter(each -> nameOf.apply(each).equals(name))
        .findFirst()
        .orElseThrow(() -> notFound(prefix, name, all.stream().map(nameOf).toList()));
  }

  /** Returns the end of an error message that lists the existing objects. */
  public static String listExisting(Collection<?> existing) {
    if (existing.isEmpty()) {
      return "There are none";
    }
    String names = existing.stream().limit(MAX_LISTED).map(Object::toString).collect(joining(", "));
    String more = existing.size() > MAX_LISTED ? ", ... (" + existing.size() + ")" : "";
    return "Known: " + names + more;
  }

  /** Returns the error for a valid request that is impossible in the current state. */
  public static ApiException conflict(String detail) {
    return new ApiException(409, detail);
  }

  /** Returns the error for a conditional request whose object has changed. */
  public static ApiException preconditionFailed(String detail) {
    return new ApiException(PRECONDITION_FAILED, detail);
  }

  /** Returns the error for a request that may succeed later. */
  public static ApiException unavailable(String detail) {
    return new ApiException(UNAVAILABLE, detail);
  }

  /** Returns the error for a missed deadline. A change may still happen afterwards. */
  public static ApiException timeout(String detail) {
    return new ApiException(TIMEOUT, detail);
  }

  /** Returns the HTTP status. */
  public int status() {
    return status;
  }

  /**
   * Returns the invalid parts of the request, if the status is 400 or a switch has refused a rule.
   */
  public List<FieldError> errors() {
    return errors;
  }

  /** Returns the message for a client that knows no request body, such as a WebSocket. */
  public String messageWithoutBody() {
    return !errors.isEmpty() && errors.get(0).field().equals("body")
        ? errors.get(0).rule()
        : getMessage();
  }
}
