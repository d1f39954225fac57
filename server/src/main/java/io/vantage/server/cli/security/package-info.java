/** The commands for tokens, logins and certificates. */
package io.vantage.server.cli.security;
