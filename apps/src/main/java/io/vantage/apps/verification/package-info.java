/**
 * Follows packets through the rules without sending any: the work behind {@code vantage trace} and
 * {@code vantage policy test}.
 */
package io.vantage.apps.verification;
