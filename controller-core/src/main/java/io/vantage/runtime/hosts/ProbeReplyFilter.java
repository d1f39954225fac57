package io.vantage.runtime.hosts;

import com.google.common.collect.Iterables;
import io.vantage.model.Host;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleIndex;
import io.vantage.network.RuleTrait;
import io.vantage.network.topology.Topology;
import io.vantage.runtime.delivery.PacketRouter;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides whether to believe a reply to one of the {@link HostProbes}. Thread-safe.
 *
 * <p>These replies bypass the rules of users, so that a rule such as {@code arp,actions=flood}
 * cannot hide a host. But an isolated host must not use that way to take over the MAC or IP address
 * of another. So such a claim counts only if Vantage has asked for it, and its sender is not
 * blocked.
 */
public record ProbeReplyFilter(NetworkView view, PacketRouter router) {

  /**
   * Returns whether a reply counts.
   *
   * @param claim the sender, with the location and the one address that the reply shows
   * @param isAwaited whether a probe for exactly this claim is unanswered
   */
  boolean accepts(PacketIn reply, Host claim, boolean isAwaited) {
    Topology topology = view.topology();
    InetAddress address = Iterables.getOnlyElement(claim.addresses());
    Optional<Host> elsewhere =
        topology
            .entryOf(claim)
            .filter(host -> topology.areJoined(host.location().dpid(), reply.dpid()))
            .filter(host ->
                !host.location().equals(claim.location()) && topology.isUp(host.location()));
    boolean hasRival =
        topology.hostsWith(address).stream()
            .anyMatch(other -> other.vlan() == claim.vlan() && !other.mac().equals(claim.mac()));
    if (elsewhere.isEmpty() && !hasRival) {
      return true;
    }
    boolean answersSearch =
        router.isSearchingFor(address)
            && elsewhere.map(host -> host.addresses().contains(address)).orElse(true);
    return (isAwaited || answersSearch || HostProbes.isKnown(claim, topology)) && !isBlocked(reply);
  }

  /** Returns whether any owner's rule for the sender's port or MAC address would drop the reply. */
  private boolean isBlocked(PacketIn reply) {
    PacketFields fields = new PacketFields(reply);
    RuleIndex rules = view.rules(reply.dpid());
    Predicate<FlowEntry> applies =
        entry -> entry.state() == FlowState.ADDED && fields.meets(entry.rule().match());
    Set<RuleIndex.Part> suspects =
        rules.having(RuleTrait.DROPS_BY_SENDER).stream()
            .filter(applies)
            .map(entry -> new RuleIndex.Part(entry.rule().table(), entry.rule().owner()))
            .filter(
                part -> part.table() <= Stage.FORWARDING.ordinal() || AppStage.isOwn(part.table()))
            .collect(Collectors.toSet());
    return suspects.stream()
        .flatMap(part -> rules.select(part::equals).stream().filter(applies).limit(1))
        .anyMatch(entry -> RuleTrait.dropsBySender(entry.rule()));
  }
}
