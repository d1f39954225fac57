/**
 * Checks what users expect of their policies against the desired rules, without sending a packet:
 * the work behind {@code vantage policy test}.
 */
package io.vantage.apps.verification;
