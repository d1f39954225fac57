/**
 * Flow rules with their matches and actions, groups and meters, and whether a switch has installed
 * them.
 */
package io.vantage.model.rule;
