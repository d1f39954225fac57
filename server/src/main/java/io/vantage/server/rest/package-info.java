/**
 * The server side of the REST API. A resource implements an interface of {@code api}: it calls the
 * part of the replica that does the work, and maps the result to the response.
 *
 * <p>To add an operation, declare it in the interface and implement it in the resource. {@link
 * io.vantage.server.rest.RestServer} lists all resources.
 */
package io.vantage.server.rest;
