package io.vantage.server.openapi;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a method an operation of the API. Its name is the ID of the operation, its parameters are
 * those of the request, and its result is the response. The parameter {@code body} is the request's
 * body; others are in the path if that has their name in braces, or else in the query. A record
 * stands for several parameters. The method's {@link Description} is a one-line summary.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Route {
  /**
   * HTTP method and path, for example {@code GET switches/{dpid}}. If there are two paths, the
   * second one limits the operation to one object, such as a switch.
   */
  String[] value();

  /** A longer description. */
  String notes() default "";

  /** Statuses of its error responses, besides those that are possible everywhere. */
  int[] refusals() default {};

  /** Statuses of its other responses. */
  int[] statuses() default 200;

  /** Media type of the request's body. */
  String accepts() default "application/json";

  /** Largest body of the request, in bytes. */
  int maxBytes() default 4 << 20;

  /** Whether the work for the response grows with the rules, hosts or ports of the network. */
  boolean large() default false;

  /** Whether a read waits for other replicas or for switches, as every change does. */
  boolean waits() default false;

  /** Whether the audit log records a read, as it does every change. */
  boolean audited() default false;

  /** Media type of the response. */
  String answers() default "application/json";

  /** Type of the response, if the method returns its JSON. */
  Class<?> shows() default void.class;

  /**
   * Whether it reads or changes the replicated state, and not only this replica or another server.
   */
  boolean replicated() default true;

  /** Whether another server responds, which may lack an object or be away. */
  boolean passedOn() default false;
}
