/**
 * The interface to connected switches. A southbound protocol implements {@link
 * io.vantage.southbound.SwitchChannel} and reports to a {@link
 * io.vantage.southbound.SwitchListener}. The rest of Vantage talks to switches only through this
 * package.
 */
package io.vantage.southbound;
