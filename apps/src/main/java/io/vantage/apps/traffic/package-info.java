/**
 * The app "traffic-engineering", which moves large flows to paths with room (ADR 68). It uses only
 * the published API, so it can serve as a model for an app of your own.
 *
 * <pre>{@code
 * on each master           on the cluster's leader, driven by the Planner
 * Detector --shared map--> Estimator --> FlowPlacement --> Steering
 * }</pre>
 */
package io.vantage.apps.traffic;
