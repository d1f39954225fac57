package io.vantage.server.rest;

import com.google.common.io.Resources;
import io.vantage.server.api.cluster.DocumentationApi;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.http.HttpExchange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/** Serves the documentation of the API, for one request. */
record DocumentationResource(Supplier<ObjectNode> document, HttpExchange http)
    implements DocumentationApi {
  @Override
  public RawResponse getDocs() {
    http.setHeader(
        "Content-Security-Policy",
        "default-src 'none'; connect-src 'self'; script-src 'self'; style-src 'self';"
            + " img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
    try {
      return new RawResponse(
          "text/html; charset=utf-8", Resources.toByteArray(getClass().getResource("docs.html")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public ObjectNode getOpenApi() {
    return document.get();
  }
}
