package io.vantage.northbound;

import java.util.Map;

/**
 * An HTTP request for an operation that an app {@linkplain AppContext#serve serves}.
 *
 * @param path the part after {@code /api/v1/apps/NAME/api/}, with its percent-encoding
 * @param parameters those of the query, and the parts of the path that the operation has in braces
 * @param body the text that the client has sent, which may be empty
 */
public record AppRequest(String method, String path, Map<String, String> parameters, String body) {
  /**
   * The answer to a request.
   *
   * @param body JSON for the status 200, and otherwise the message of the error
   */
  public record Response(int status, String body) {}
}
