/**
 * Makes rules that match TCP or UDP ports apply to IP fragments. A switch cannot see these ports of
 * a fragment, so the fragment takes a detour through the controller.
 */
package io.vantage.apps.fragments;
