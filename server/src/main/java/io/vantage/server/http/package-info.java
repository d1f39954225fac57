/**
 * The HTTP server of a replica: connections, authentication, limits, and the binding of requests to
 * the operations of the API. It knows no particular operation.
 *
 * <p>A request passes {@code ClientConnection}, Netty's codec and {@code RequestReader} on an event
 * loop. A worker thread then takes it through {@code RouteTable}, {@code Authenticator}, {@code
 * Router} and {@code RequestBinder} to the operation, and {@code ResponseSender} sends the result.
 */
package io.vantage.server.http;
