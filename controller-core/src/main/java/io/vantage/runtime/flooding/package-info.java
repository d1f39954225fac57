/**
 * Decides which ports lead to hosts, and which ports may carry a flooded frame without causing a
 * loop.
 */
package io.vantage.runtime.flooding;
