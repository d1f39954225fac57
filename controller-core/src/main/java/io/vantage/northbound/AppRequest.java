package io.vantage.northbound;

import io.vantage.annotation.PublicApi;
import java.util.Map;

/**
 * An HTTP request for an operation that an app {@linkplain AppContext#serve serves}.
 *
 * @param path the part after {@code /api/v1/apps/NAME/api/}, with its percent-encoding
 * @param parameters those of the query, and the parts of the path that the operation has in braces
 * @param body the text that the client has sent, which may be empty
 */
@PublicApi
public record AppRequest(String method, String path, Map<String, String> parameters, String body) {
  /**
   * The answer to a request, as it travels between processes.
   *
   * @param body JSON, or the message of an error
   * @hidden
   */
  public record Response(int status, String body) {}
}
