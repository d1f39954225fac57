package io.vantage.server.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.server.api.schema.Description;
import java.util.List;

/** The response to a change that may cause warnings. */
@Description("Position of a committed change, and warnings about it.")
public record CommitResponse(
    @JsonUnwrapped Commit commit, @Description(Json.WARNINGS) List<String> warnings) {}
