/** What all commands share: options, tables, errors and exit codes. */
package io.vantage.server.cli.base;
