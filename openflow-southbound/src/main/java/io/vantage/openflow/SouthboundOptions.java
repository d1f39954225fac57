package io.vantage.openflow;

import io.vantage.network.Assignment;
import java.time.Duration;

/**
 * What can be configured of the southbound side.
 *
 * @param echoInterval between two measurements of a switch's round-trip time; longer if there are
 *     so many switches that this would exceed 1,000 a second
 * @param assignment how a new switch gets its partition
 */
public record SouthboundOptions(Duration echoInterval, Assignment assignment) {}
