package io.vantage.server.api.schema;

/**
 * A response with an entity tag.
 *
 * @param tag value of the header ETag
 */
public record Tagged<T>(String tag, T value) {}
