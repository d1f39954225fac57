/**
 * Relieves congested links, by moving the traffic between two hosts to a path with spare capacity.
 */
package io.vantage.apps.traffic;
