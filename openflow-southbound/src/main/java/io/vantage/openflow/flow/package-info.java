/**
 * Installs the desired flow rules, groups and meters on the switches that this replica is master
 * of. It also compares them with the switches periodically, and repairs differences.
 */
package io.vantage.openflow.flow;
