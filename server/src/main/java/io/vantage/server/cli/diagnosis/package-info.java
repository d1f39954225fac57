/** The commands that help when something does not work. */
package io.vantage.server.cli.diagnosis;
