/**
 * Backup and restore, export and import, with their REST operations. All four start from a {@link
 * io.vantage.network.DesiredState}. A restore reads the wanted state from a binary file, an import
 * from text that replaces parts of the present state; both then commit the {@code Difference} as
 * ordinary commands.
 */
package io.vantage.server.backup;
