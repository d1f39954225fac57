/**
 * Backup, restore, export and import. All four work on a {@link
 * io.vantage.network.store.DesiredState}.
 *
 * <p>A restore reads the target state from a binary file. An import reads it from YAML or JSON that
 * replaces parts of the current state. Both then compute the {@code Difference} and commit it as
 * ordinary commands.
 */
package io.vantage.server.backup;
