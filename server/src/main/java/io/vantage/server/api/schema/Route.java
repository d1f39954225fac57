package io.vantage.server.api.schema;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method as an operation of the API. The method's name is the ID of the operation, its
 * {@link Description} is a summary of one line, and its result is the response.
 *
 * <p>A parameter is in the path if the path has its name in braces. Otherwise it is in the query,
 * unless it is marked with {@link Body}, {@link Header} or {@link QueryParameters}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Route {
  String JSON = "application/json";
  String EVENT_STREAM = "text/event-stream";

  /** The header with the age of an answer in seconds. Only a replica without a leader sends it. */
  String AGE_HEADER = "Vantage-Age";

  /** The HTTP method and the path, for example {@code GET switches/{dpid}}. */
  String value();

  /** A second path, which limits the operation to one switch. Its ID ends in "OfSwitch". */
  String ofSwitch() default "";

  /** A longer description. */
  String notes() default "";

  /** The statuses of error responses, besides those that every operation can have. */
  int[] errors() default {};

  /** The statuses of successful responses. */
  int[] statuses() default 200;

  /** The media types that the request's body may have. */
  String[] consumes() default JSON;

  /** The media type of the response. */
  String produces() default JSON;

  /** The maximum size of the request's body, in bytes. */
  int maxBytes() default 4 << 20;

  /**
   * Whether the cost of the response grows with the number of rules, hosts or ports in the network.
   */
  boolean large() default false;

  /** Whether a read waits for other replicas or for switches. Writes are always assumed to wait. */
  boolean waits() default false;

  /** Whether a read is recorded in the audit log. Writes are always recorded. */
  boolean audited() default false;

  /** Whether the request can contain code that the replicas will run. */
  boolean installsCode() default false;

  /**
   * Whether a replica without a leader still accepts a token that may have been revoked. The
   * response must not show the state of the network.
   */
  boolean monitorsOutages() default false;

  /** Whether the operation reads or changes the replicated state. */
  boolean replicated() default true;

  /**
   * Whether a replica that lacks confirmed changes still answers this read, because it helps to
   * find the cause. Other reads of the replicated state then fail.
   */
  boolean diagnostic() default false;
}
