/**
 * Keeps each app running on this replica, and decides whether a new version counts (ADR 67). It
 * follows systemd and Kubernetes: a back-off between restarts, a watchdog, and rolling upgrades.
 */
package io.vantage.server.apps.supervisor;
