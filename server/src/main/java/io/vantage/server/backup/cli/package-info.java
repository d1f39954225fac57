/**
 * The commands for backups and exports. Like all others, they reach the cluster through its API.
 */
package io.vantage.server.backup.cli;
