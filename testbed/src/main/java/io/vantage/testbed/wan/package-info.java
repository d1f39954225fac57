/**
 * Emulates a wide-area network between switches and replicas with a TCP relay, which forwards data
 * after the delay of its path. It needs neither root nor special kernel features.
 */
package io.vantage.testbed.wan;
