/** Limits the rate of hosts or selected traffic with the meters of the switches. */
package io.vantage.apps.limits;
