package io.vantage.path;

import io.vantage.model.ConnectPoint;
import java.util.Set;

/**
 * The link ports that carry flooded frames. All other link ports block them, as in IEEE 802.1D.
 *
 * @param ports the ports of a spanning tree in each connected network, and the {@code leaves}
 * @param leaves one port of each link that is not part of a tree. Such a port floods only if the
 *     link crosses an unmanaged switch, whose hosts need the frame too.
 */
public record SpanningTree(Set<ConnectPoint> ports, Set<ConnectPoint> leaves) {}
