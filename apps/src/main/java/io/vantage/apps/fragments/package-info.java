/**
 * Makes rules that match on ports apply to IP fragments. A switch cannot see the ports of a
 * fragment, so the fragment takes a detour through the controller.
 */
package io.vantage.apps.fragments;
