package io.vantage.server.api;

import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.FieldError;
import java.util.List;
import java.util.Optional;

/** The body of every error response. */
@Description("A problem document (RFC 9457), which says why a request failed.")
public record ProblemDetails(
    @Description("Always 'about:blank'.") String type,
    @Description("Meaning of the status.") String title,
    @Description("The HTTP status.") @Bounds(min = 400, max = 599) int status,
    @Description("What is wrong with this request.") String detail,
    @Description("Path of the request.") String instance,
    @Description(
            "All invalid parts of the request, if the status is 400 or a switch has refused a rule.")
        Optional<List<FieldError>> errors) {}
