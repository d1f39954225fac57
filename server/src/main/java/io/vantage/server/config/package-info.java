/**
 * Reads the configuration of a replica from a HOCON file into records. All problems in a file are
 * reported at once, each with its file, line, key and the violated rule.
 */
package io.vantage.server.config;
