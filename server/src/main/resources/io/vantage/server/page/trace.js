// Traces a packet: shows its path through the network rule by rule, and keeps the result up to date.

import { ApiError, change, read } from "./api.js";
import { byId, element, fill } from "./dom.js";
import { NO_ROUTE } from "./map.js";

const PERIOD_MILLIS = 3000;
/** A probe reads the switches afresh. A passive trace may see older rules for this long. */
const STALE_MILLIS = 5000;
const OUTCOMES = { works: ["good", "✓"], broken: ["bad", "✕"], unknown: ["note", "?"] };
const FIELDS = ["from", "to", "traffic"];
const RULES = { desired: "Desired rules", onSwitches: "On the switches" };

export class Tracer {
  /** The path on the map. */
  route = NO_ROUTE;
  #network;
  #changed;
  #query = null;
  #trace = null;
  /** The rules that the user has chosen to see. By default, these are the rules that drop the packet. */
  #rules = null;
  /** The latest trace that has probed the hosts, for as long as the passive traces agree with it. */
  #probed = null;
  #isPaused = false;
  #timer = null;
  #requestCount = 0;

  /** @param changed is called when the route or the query has changed */
  constructor(network, changed) {
    this.#network = network;
    this.#changed = changed;
    byId("trace-form").addEventListener("submit", event => {
      event.preventDefault();
      this.ask(FIELDS.map(field => byId(`trace-${field}`).value.trim()), document.body.dataset.role !== "viewer");
    });
    network.addEventListener("structure", () => {
      byId("trace-hosts").replaceChildren(...network.hosts.map(host => element("option", { value: network.hostName(host) })));
      this.refresh();
    });
  }

  /** Returns the sender, the receiver and the traffic, or an empty list before the first trace. */
  get query() {
    return this.#query ?? [];
  }

  /** Starts a new trace. Only a click may ask for probes, because they send packets to the hosts. */
  ask([from, to, traffic], sendsProbes = false) {
    this.#query = [from, to, traffic || "ping"];
    this.#rules = null;
    FIELDS.forEach((field, i) => { byId(`trace-${field}`).value = this.#query[i]; });
    this.#probed = null;
    if (sendsProbes) fill(byId("trace-verdict"), null, () => element("p", { class: "verdict note" }, "Probing the hosts …"));
    this.#load(sendsProbes);
  }

  /** Repeats the trace without probes, and keeps repeating it while the panel is open. */
  refresh() {
    if (this.#query && !this.#isPaused && !byId("panel-trace").hidden) this.#load(false);
  }

  async #load(sendsProbes) {
    clearTimeout(this.#timer);
    this.#isPaused = sendsProbes;
    const requestNumber = ++this.#requestCount;
    const path = `trace?${new URLSearchParams(FIELDS.map((field, i) => [field, this.#query[i]]))}`;
    const trace = await (sendsProbes ? change("POST", path) : read(path, 15000)).catch(failure =>
      ({ failure: failure instanceof ApiError ? failure.message : "the replica does not answer" }));
    if (requestNumber !== this.#requestCount) return;
    if (sendsProbes && !trace.failure) this.#probed = { ...trace, time: new Date().toLocaleTimeString("en-GB") };
    else if (this.#probed && !agrees(trace, this.#probed)) this.#probed = null;
    this.#trace = { ...trace, verdict: (this.#probed ?? trace).verdict, probedAt: this.#probed?.time };
    this.#show();
    this.#timer = setTimeout(() => {
      this.#isPaused = false;
      this.refresh();
    }, sendsProbes ? STALE_MILLIS : PERIOD_MILLIS);
  }

  #show() {
    const trace = this.#trace;
    if (trace.failure) {
      this.route = NO_ROUTE;
      fill(byId("trace-verdict"), trace, () => element("p", { class: "failure" }, trace.failure));
      fill(byId("trace-result"), trace, () => []);
    } else {
      const rules = this.#rules ?? (trace.onSwitches.works ? "desired" : "onSwitches");
      const { packet, reply } = trace[rules];
      const way = reply?.arrives === false ? reply : packet;
      this.route = { ...this.#routeOf(way, way === reply), fault: trace.verdict.at };
      const data = [trace, rules, this.#hasPortDown(trace.verdict.at?.dpid),
        this.route.hosts, this.route.switches.map(id => this.#network.nameOf(id))];
      fill(byId("trace-verdict"), data, () => this.#verdict(trace));
      fill(byId("trace-result"), data, () => packet.hops.length === 0 ? [] : [
        element("div", { class: "choice", role: "group", "aria-label": "Rules" }, Object.keys(RULES).map(name => this.#button(name, rules))),
        this.#hops(way === reply ? "The reply" : "The packet", way),
        way === reply ? this.#hops("The packet", packet) : [],
      ]);
    }
    this.#changed();
  }

  #routeOf({ hops, arrives }, isReply) {
    const ends = this.#query.slice(0, 2).map(name => this.#network.findHost(name)?.mac);
    const [sender, receiver] = isReply ? ends.reverse() : ends;
    return {
      links: new Set(hops.slice(1).flatMap(hop => this.#network.linksAt(hop).map(link => link.key))),
      switches: hops.map(hop => hop.dpid),
      hosts: [sender, arrives && receiver].filter(Boolean),
      target: receiver,
    };
  }

  #verdict({ verdict: { outcome, sentence, at }, probedAt }) {
    const [style, sign] = OUTCOMES[outcome];
    return element("div", { class: `verdict ${style}` },
      element("strong", {}, `${sign} ${sentence}`),
      probedAt ? element("p", {}, `Checked at ${probedAt}. Click Trace to probe the hosts again.`)
        : element("p", { class: "change" }, "Click Trace to also probe the hosts."),
      outcome === "broken" && this.#hasPortDown(at?.dpid) ? element("a", { href: "#table=ports&search=down" }, "Show the ports that are down") : []);
  }

  /** Returns whether a numbered port of a switch is down. Without a datapath ID, it checks all switches. */
  #hasPortDown(dpid) {
    return [...this.#network.ports.values()].some(port => !port.up && Number.isInteger(port.port) && (!dpid || port.dpid === dpid));
  }

  #button(name, shown) {
    const onclick = () => {
      this.#rules = name;
      this.#show();
    };
    return element("button", { type: "button", "data-key": name, "aria-pressed": String(name === shown), onclick },
      `${RULES[name]}: ${this.#trace[name].works ? "✓ arrives" : "✕ lost"}`);
  }

  #hops(title, { hops, steps, arrives }) {
    const item = ({ dpid, port }, number) => element("li", { class: !arrives && number === hops.length - 1 ? "lost" : false },
      element("strong", {}, this.#network.nameOf(dpid)), element("span", { class: "note" }, ` in at ${this.#network.portName({ dpid, port })}`),
      steps.filter(step => step.dpid === dpid && step.port === port).flatMap(step => [
        rule(dpid, step.rule), ...step.skipped.map(other => rule(dpid, other, other.refusal ? `Refused (${other.refusal}): ` : "Shadowed: "))]));
    const note = steps.some(step => step.rule.actions.includes("output:controller"))
      ? [element("p", { class: "note rule" }, "Where it reaches the controller, the trace assumes the shortest path.")] : [];
    return hops.length === 0 ? [] : [element("h3", {}, `${title}, hop by hop`), element("ol", { class: "way" }, hops.map(item)), ...note];
  }
}

/** Returns whether a passive trace finds nothing new. It cannot see a fault on a host, so it must not overrule one. */
function agrees(passive, probed) {
  const losses = ({ desired, onSwitches }) => [desired, onSwitches].map(({ works, packet, reply }) => works || (reply ?? packet).reason).join();
  return !passive.failure && losses(passive) === losses(probed) && (passive.verdict.outcome !== "broken" || probed.verdict.outcome === "broken");
}

/** @param why says why the rule has no effect, if it has none */
function rule(dpid, { table, priority, match, actions, owner, purpose }, why = "") {
  const spaced = text => text.replaceAll(",", ", ");
  const href = `#${new URLSearchParams({ table: "rules", internal: "shown", switch: dpid, search: `table=${table}, priority=${priority} ${match === "any" ? "" : match}` })}`;
  return element("div", { class: why ? "rule passed" : "rule" },
    element("div", {}, why, element("b", {}, owner || "unknown owner"), ", ", element("a", { href }, `table ${table}, priority ${priority}`)),
    element("div", {}, purpose),
    element("code", {}, `${spaced(match)} → `, element("b", {}, spaced(actions))));
}
