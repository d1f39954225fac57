package io.vantage.server.rest;

import static java.util.stream.Collectors.joining;

import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.FieldError;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.commons.lang3.StringUtils;

/** An error that ends a request with a problem document (RFC 9457). */
public final class Problem extends RuntimeException {
  @Description("A problem document (RFC 9457), which says why a request failed.")
  record ProblemAnswer(
      @Description("Always about:blank.") String type,
      @Description("Meaning of the status.") String title,
      @Description("The HTTP status.") @Bounds(min = 400, max = 599) int status,
      @Description("What is wrong with this request.") String detail,
      @Description("Path of the request.") String instance,
      @Description("All invalid parts of the request, if the status is 400.")
          Optional<List<FieldError>> errors) {}

  private static final int LISTED = 20;
  private static final int LONGEST_DETAIL = 4000;

  static final int UNAUTHORIZED = 401;
  static final int STALE = 412;
  static final int TIMEOUT = 504;

  final int status;
  private final String title;
  private final transient List<FieldError> errors;

  Problem(int status, String title, String detail, List<FieldError> errors) {
    super(StringUtils.abbreviateMiddle(detail, " ... ", LONGEST_DETAIL));
    this.status = status;
    this.title = title;
    this.errors = List.copyOf(errors);
  }

  /** Returns the problem that another server has answered. */
  static Problem of(ProblemAnswer answer) {
    return new Problem(answer.status, answer.title, answer.detail, answer.errors.orElse(List.of()));
  }

  /** 400: parts of the request are invalid. */
  public static Problem badRequest(List<FieldError> errors) {
    FieldError first = errors.get(0);
    String more = errors.size() == 1 ? "" : " (and " + (errors.size() - 1) + " more)";
    return new Problem(400, "Bad request", first.field() + ": " + first.rule() + more, errors);
  }

  /** Throws a problem with these errors if there are any. */
  static void check(List<FieldError> errors) {
    if (!errors.isEmpty()) {
      throw badRequest(errors);
    }
  }

  public static Problem badRequest(String field, String rule) {
    return badRequest(List.of(new FieldError(field, rule)));
  }

  /** 401: no valid token. */
  static Problem unauthorized(String detail) {
    return new Problem(UNAUTHORIZED, "Unauthorized", detail, List.of());
  }

  /** 403: not allowed, whatever the state. */
  static Problem forbidden(String detail) {
    return new Problem(403, "Forbidden", detail, List.of());
  }

  /** 404: no such object; the detail lists the existing ones. */
  public static Problem notFound(String detail) {
    return new Problem(404, "Not found", detail, List.of());
  }

  /**
   * @param missing for example {@code no switch}
   */
  static Problem notFound(String missing, Object name, Collection<?> existing) {
    return notFound(missing + " " + name + "; " + listed(existing));
  }

  /** Returns the item with this name; fails if there is none. */
  static <T> T find(String missing, String name, Collection<T> all, Function<T, String> nameOf) {
    return all.stream()
        .filter(each -> nameOf.apply(each).equals(name))
        .findFirst()
        .orElseThrow(() -> notFound(missing, name, all.stream().map(nameOf).toList()));
  }

  /** Lists what exists, for an error. */
  static String listed(Collection<?> existing) {
    if (existing.isEmpty()) {
      return "there are none";
    }
    String names = existing.stream().limit(LISTED).map(Object::toString).collect(joining(", "));
    return "known: " + names + (existing.size() > LISTED ? ", ... (" + existing.size() + ")" : "");
  }

  /** 409: valid, but not possible in the current state. */
  public static Problem conflict(String detail) {
    return new Problem(409, "Conflict", detail, List.of());
  }

  /** 412: the object has changed. */
  static Problem preconditionFailed(String detail) {
    return new Problem(STALE, "Precondition failed", detail, List.of());
  }

  /** 503: temporarily unavailable; retry later. */
  public static Problem unavailable(String detail) {
    return new Problem(503, "Unavailable", detail, List.of());
  }

  /** 504: not done by the deadline. */
  static Problem timeout(String detail) {
    return new Problem(TIMEOUT, "Timeout", detail, List.of());
  }

  /** Returns the invalid parts of the request. */
  public List<FieldError> errors() {
    return errors;
  }

  /** Returns the problem document for a request with this path. */
  ProblemAnswer at(String path) {
    return new ProblemAnswer(
        "about:blank",
        title,
        status,
        String.valueOf(getMessage()),
        path,
        Optional.of(errors).filter(all -> !all.isEmpty()));
  }
}
