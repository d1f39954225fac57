/**
 * Provides the library that the built-in apps share.
 *
 * <ul>
 *   <li>{@link io.vantage.apps.support.RuleDemand} decides which hosts get rules on which switches.
 *   <li>{@link io.vantage.apps.support.Neighbours} learns hosts and answers ARP and IPv6 neighbour
 *       discovery.
 *   <li>{@link io.vantage.apps.support.SettingLine} parses and validates settings.
 * </ul>
 */
package io.vantage.apps.support;
