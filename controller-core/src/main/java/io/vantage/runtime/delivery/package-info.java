/** Delivers packets between a switch and its master, also if they first reach another replica. */
package io.vantage.runtime.delivery;
