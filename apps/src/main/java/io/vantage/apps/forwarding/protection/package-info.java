/**
 * Lets the switches bypass a failed link by themselves, like the facility backup of RFC 4090 (ADR
 * 64).
 *
 * <p>{@code Cables} finds the detours, and {@code DetourPlanner} gives each a tag and publishes it.
 * {@code Detours} indexes the published ones, and {@code DetourRules} builds their rules and
 * groups.
 */
package io.vantage.apps.forwarding.protection;
