/**
 * Operations of an HTTP API. Each is one method with a {@link io.vantage.server.api.schema.Route};
 * its parameters and records define what is read, how it is checked, and the OpenAPI 3.1 document.
 * Independent of the HTTP server.
 *
 * <p>This is not left to a schema generator and a validator because reading and checking would then
 * be separate steps with messages of their own: here, one pass finds all errors of a request and
 * names for each the field, the rule and the nearest valid name.
 */
package io.vantage.server.api.schema;
