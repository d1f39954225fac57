package io.vantage.server.api.cluster;

import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.api.schema.RequiresRole;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import tools.jackson.databind.node.ObjectNode;

/** Describes all operations of the API. */
@Description("Documentation of this API.")
public interface DocumentationApi {
  @RequiresRole(Role.ANYONE)
  @Route(value = "GET docs", produces = "text/html", replicated = false)
  @Description("Returns this documentation in Swagger UI")
  RawResponse getDocs();

  @RequiresRole(Role.ANYONE)
  @Route(value = "GET openapi.json", replicated = false)
  @Description("Returns this documentation as OpenAPI")
  ObjectNode getOpenApi();
}
