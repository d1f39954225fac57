/**
 * Traces packets through the rules without sending any. The commands {@code vantage trace} and
 * {@code vantage policy test} are built on it.
 */
package io.vantage.apps.verification;
