/**
 * The HTTP server of a replica: connections, authentication, limits, and the binding of requests to
 * the operations of the API. It knows no particular operation.
 *
 * <p>The limits do not use Jetty's own handlers, for the following reasons. {@code QoSHandler}
 * holds a permit until the client has read the response, so a few clients that never read would
 * block all others. {@code SizeLimitHandler} has one limit for all routes. {@code
 * MinimumDataRateHandler} divides the bytes of all requests by the time of one, so it stops no slow
 * client on a busy server.
 */
package io.vantage.server.http;
