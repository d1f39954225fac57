package io.vantage.server.api.schema;

/** A response that is not the JSON of a record, for example a backup or a CSV file. */
public record RawResponse(String mediaType, byte[] bytes) {}
