// Traces a packet: shows its path through the network rule by rule, and keeps the result up to date.

import { ApiError, read } from "./api.js";
import { byId, element, fill } from "./dom.js";
import { NO_ROUTE } from "./map.js";

const PERIOD_MILLIS = 3000;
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
  #timer = null;
  #requestCount = 0;

  /** @param changed is called when the route or the query has changed */
  constructor(network, changed) {
    this.#network = network;
    this.#changed = changed;
    byId("trace-form").addEventListener("submit", event => {
      event.preventDefault();
      this.ask(FIELDS.map(field => byId(`trace-${field}`).value.trim()));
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

  ask([from, to, traffic]) {
    this.#query = [from, to, traffic || "ping"];
    this.#rules = null;
    FIELDS.forEach((field, i) => { byId(`trace-${field}`).value = this.#query[i]; });
    this.refresh();
  }

  /** Repeats the trace, and keeps repeating it while the panel is open. */
  async refresh() {
    clearTimeout(this.#timer);
    if (!this.#query || byId("panel-trace").hidden) return;
    const requestNumber = ++this.#requestCount;
    const query = new URLSearchParams(FIELDS.map((field, i) => [field, this.#query[i]]));
    const trace = await read(`trace?${query}`, 15000).catch(failure =>
      ({ failure: failure instanceof ApiError ? failure.message : "the replica does not answer" }));
    if (requestNumber === this.#requestCount) {
      this.#trace = trace;
      this.#show();
      this.#timer = setTimeout(() => this.refresh(), PERIOD_MILLIS);
    }
  }

  #show() {
    const trace = this.#trace;
    if (trace.failure) {
      this.route = NO_ROUTE;
      fill(byId("trace-verdict"), trace, () => element("p", { class: "failure" }, trace.failure));
      fill(byId("trace-result"), trace, () => []);
    } else {
      const rules = this.#rules ?? (trace.desired.works && !trace.onSwitches.works ? "onSwitches" : "desired");
      const { packet, reply } = trace[rules];
      const way = reply?.arrives === false ? reply : packet;
      this.route = this.#routeOf(way, way === reply);
      const data = [trace, rules, this.#hasPortDown(way.hops.at(-1)?.dpid),
        this.route.hosts, this.route.switches.map(id => this.#network.nameOf(id))];
      fill(byId("trace-verdict"), data, () => this.#verdict(trace, rules, way));
      fill(byId("trace-result"), data, () => [
        element("div", { class: "choice", role: "group", "aria-label": "Rules" }, Object.keys(RULES).map(name => this.#button(name, rules))),
        this.#hops(way === reply ? "The answer" : "The packet", way),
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
      lostAt: arrives ? undefined : hops.at(-1)?.dpid,
    };
  }

  #verdict(trace, rules, way) {
    const { works, reply } = trace[rules];
    const last = way.hops.at(-1);
    const title = works ? `✓ The packet ${reply ? "and its answer arrive" : "arrives"}`
      : `✕ The ${way === reply ? "answer" : "packet"} is lost${last ? ` at ${this.#network.nameOf(last.dpid)}` : ""}`;
    const differs = trace.desired.works === trace.onSwitches.works ? []
      : element("p", {}, "The switches do not have the desired rules: a change is under way, or somebody else has put a rule there.");
    return element("div", { class: `verdict ${works ? "good" : "bad"}` },
      element("strong", {}, title), element("p", {}, this.#withSwitchNames(way.reason)), differs,
      !works && this.#hasPortDown(last?.dpid) ? element("a", { href: "#table=ports&search=down" }, "Show the ports that are down") : []);
  }

  /** Returns whether a numbered port of a switch is down. Without a datapath ID, it checks all switches. */
  #hasPortDown(dpid) {
    return [...this.#network.ports.values()].some(port => !port.up && Number.isInteger(port.port) && (!dpid || port.dpid === dpid));
  }

  /** Replaces the datapath IDs in a sentence with names. */
  #withSwitchNames(text) {
    return text
      .replace(/(?:port )?\b([0-9a-f]{16})\/(\d+)/g, "$1 port $2")
      .replace(/\b[0-9a-f]{16}\b/g, id => this.#network.nameOf(id))
      .replace(/,(?=\S)/g, ", ");
  }

  #button(name, shown) {
    const onclick = () => {
      this.#rules = name;
      this.#show();
    };
    return element("button", { type: "button", "data-key": name, "aria-pressed": String(name === shown), onclick },
      `${RULES[name]}: ${this.#trace[name].works ? "✓ works" : "✕ lost"}`);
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

/** @param why says why the rule has no effect, if it has none */
function rule(dpid, { table, priority, match, actions, owner }, why = "") {
  const spaced = text => text.replaceAll(",", ", ");
  const href = `#${new URLSearchParams({ table: "rules", internal: "shown", switch: dpid, search: `table=${table}, priority=${priority} ${match === "any" ? "" : match}` })}`;
  return element("div", { class: why ? "rule passed" : "rule" },
    element("div", {}, why, element("b", {}, owner || "unknown owner"), ", ", element("a", { href }, `table ${table}, priority ${priority}`)),
    element("code", {}, `${spaced(match)} → `, element("b", {}, spaced(actions))));
}
