/** The commands for backups and exports. */
package io.vantage.server.cli.backup;
