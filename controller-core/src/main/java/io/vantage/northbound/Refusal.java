package io.vantage.northbound;

import io.vantage.annotation.PublicApi;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowState;

/**
 * Reports that a switch has refused something that an app has requested.
 *
 * @param request what was refused, such as {@code rule table=5,priority=100,ip actions=group:7}
 * @param error the reason, such as {@code OFPET_BAD_ACTION/OFPBAC_BAD_OUT_GROUP}
 * @param isStored whether it is a stored rule, group or meter, which is now {@link
 *     FlowState#FAILED}. Otherwise it is a packet-out or an ephemeral rule.
 */
@PublicApi
public record Refusal(DatapathId dpid, String request, String error, boolean isStored) {}
