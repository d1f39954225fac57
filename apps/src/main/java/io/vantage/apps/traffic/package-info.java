/**
 * The app "traffic-engineering", which moves large flows to paths with room (ADR 68). It uses only
 * the published API, so it can serve as a model for an app of your own.
 *
 * <pre>{@code
 * Detector (on each master) --map--> Planner --FlowPlacement--> Steering (on the cluster's leader)
 * }</pre>
 */
package io.vantage.apps.traffic;
