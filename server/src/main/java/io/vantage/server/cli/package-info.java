/**
 * The {@code vantage} command. {@link io.vantage.server.cli.Main} lists the commands, which are in
 * the subpackages. They reach a cluster only through the client of its REST API.
 *
 * <p>The first line of a command's description is its summary, and its footer is an example.
 */
package io.vantage.server.cli;
