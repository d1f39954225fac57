/** Copies the traffic of a port, or selected traffic, to the port of an analyser. */
package io.vantage.apps.mirror;
