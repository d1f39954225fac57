/**
 * The contract of the REST API. Each interface in the subpackages is a group of operations, with
 * the records of their requests and responses. This package holds the types that they share.
 *
 * <p>The server implements these interfaces in {@code rest}. The client implements them by sending
 * HTTP requests. The OpenAPI document is derived from them too. So if you rename a field of a
 * response, the compiler shows every command that reads it.
 */
package io.vantage.server.api;
