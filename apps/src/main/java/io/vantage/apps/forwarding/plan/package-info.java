/**
 * The decisions of the app "forwarding", as two pure functions. They use no clock, thread or
 * connection, so a test can try every order in which the switches confirm their rules.
 *
 * <ol>
 *   <li>{@code ForwardingPlan} says what the switches should do in the end, for one {@code
 *       Snapshot}.
 *   <li>{@code Transition} says what they may do now, given what is {@code Installed} and the time.
 *       It tells the story of a failed link.
 * </ol>
 */
package io.vantage.apps.forwarding.plan;
