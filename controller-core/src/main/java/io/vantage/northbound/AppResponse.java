package io.vantage.northbound;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.annotation.PublicApi;

/**
 * What a {@linkplain AppContext#serve REST operation} returns to choose its status, for example
 * {@code new AppResponse(201, created)}.
 *
 * @param status from 200 to 599
 * @param body is sent as JSON. With a status from 400 on, a string becomes the message of an error
 */
@PublicApi
public record AppResponse(int status, Object body) {
  public AppResponse {
    checkArgument(
        status >= 200 && status <= 599, "the status must be from 200 to 599, not %s", status);
  }
}
