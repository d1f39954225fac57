package io.vantage.server.api.schema;

/**
 * A response with an entity tag.
 *
 * @param tag the value of the {@code ETag} header
 */
public record Tagged<T>(String tag, T value) {}
