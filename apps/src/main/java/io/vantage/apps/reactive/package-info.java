/**
 * The app "reactive", which installs rules for each pair of hosts when its first packet arrives.
 */
package io.vantage.apps.reactive;
