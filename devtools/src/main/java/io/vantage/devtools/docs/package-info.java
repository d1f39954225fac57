/**
 * Builds the documentation website from the Markdown pages and the code, and checks its links and
 * commands.
 */
package io.vantage.devtools.docs;
