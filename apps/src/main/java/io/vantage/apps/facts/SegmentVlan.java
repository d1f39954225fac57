package io.vantage.apps.facts;

import io.vantage.model.ConnectPoint;
import java.util.Set;

/**
 * This VLAN carries a segment. Its frames must leave an edge port through the egress table.
 *
 * @param trunks the ports whose hosts tag their frames themselves
 */
public record SegmentVlan(int vlan, Set<ConnectPoint> trunks) {}
