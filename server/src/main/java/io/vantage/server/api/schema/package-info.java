/**
 * Declares the operations of an HTTP API, independently of the HTTP server. Each operation is a
 * method with a {@link io.vantage.server.api.schema.Route}. Its parameters and records define how
 * requests are parsed and validated, and what the OpenAPI 3.1 document says.
 *
 * <p>We do not use a schema generator and a validation library, because parsing and validation
 * would then be separate steps with different error messages. Here, one pass finds all errors of a
 * request. Each error names the field, the violated rule and the most similar valid name.
 */
package io.vantage.server.api.schema;
