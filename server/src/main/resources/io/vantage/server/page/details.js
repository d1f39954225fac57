// Shows the details of the selected switch, link, host or replica.

import { read } from "./api.js";
import { leadership, replicaButton } from "./cluster.js";
import { bits, levelOf } from "./counters.js";
import { byId, count, element, facts, fill, internalRulesButton, millis, table } from "./dom.js";

const PERIOD_MILLIS = 2000;
const MAX_FLOWS = 200;
/** More rules are read than shown, because most of them may be auxiliary. */
const MAX_FLOWS_READ = 2000;
const MAX_BUSY_LINKS = 10;
/** A rule allows its packets by going to this table. */
const ALLOW = 250;

function objectButton(kind, id, text, select) {
  return element("button", { type: "button", class: "tag", "data-key": `${kind} ${id}`, onclick: () => select({ kind, id }) }, text);
}

function speed(kbps) {
  return kbps === 0 ? "" : `, ${bits(1000 * kbps)}`;
}

function matchText(match) {
  return Object.entries(match).map(([name, value]) => `${name}=${value}`).join(", ") || "everything";
}

function state({ state: text, reason }) {
  return element("span", { class: `state ${text === "ADDED" ? "good" : text === "FAILED" ? "bad" : ""}` },
    text.toLowerCase().replace("_", " ") + (reason ? `: ${reason}` : ""));
}

/** Fills the panel, and refreshes it while something is selected. */
export class Details {
  #network;
  #replicaStyles;
  #select;
  #setEnd;
  #chosen = null;
  #tables = {};
  #showsInternal = false;
  #timer = null;

  /**
   * @param styles returns the styles of the replicas
   * @param setEnd sets an endpoint of the path, "from" or "to", to a name
   */
  constructor(network, styles, select, setEnd) {
    this.#network = network;
    this.#replicaStyles = styles;
    this.#select = select;
    this.#setEnd = setEnd;
    ["cluster", "replicas", "structure", "counters", "seer"].forEach(type => network.addEventListener(type, () => this.#render()));
  }

  show(chosen) {
    this.#chosen = chosen;
    this.#tables = {};
    clearTimeout(this.#timer);
    this.#render();
    if (chosen?.kind === "switch") this.#load(chosen);
  }

  /** Reads the tables of a switch. */
  async #load(chosen) {
    const of = `switches/${chosen.id}`;
    try {
      const [flows, groups, meters] = await Promise.all([`flows?all=true&limit=${MAX_FLOWS_READ}`, "groups", "meters"].map(part => read(`${of}/${part}`)));
      if (this.#chosen === chosen) this.#tables = { flows, groups, meters };
    } catch (failure) {
      console.debug(failure);
    }
    if (this.#chosen === chosen) {
      this.#render();
      this.#timer = setTimeout(() => this.#load(chosen), PERIOD_MILLIS);
    }
  }

  #render() {
    const box = byId("details");
    const isSwitch = this.#chosen?.kind === "switch";
    const ports = isSwitch ? this.#portRows(this.#chosen.id) : [];
    fill(byId("tables"), isSwitch ? [this.#chosen, ports, this.#tables, this.#showsInternal] : [], () => (isSwitch ? this.#tablesOf(ports, this.#tables) : []));
    if (!this.#chosen) {
      this.#showBusiest(box);
      return;
    }
    const { kind, id } = this.#chosen;
    const data = { switch: () => this.#switchData(id), link: () => this.#linkData(id), host: () => this.#hostData(id), replica: () => this.#replicaData(id) }[kind]();
    fill(box, [kind, id, data], () => data === null
      ? element("p", {}, `This ${kind} no longer exists.`)
      : { switch: () => this.#switch(id, data), link: () => this.#link(data), host: () => this.#host(data), replica: () => this.#replica(id, data) }[kind]());
  }

  /** Lists the busiest links. This is shown while nothing is selected. */
  #showBusiest(box) {
    const rows = this.#network.links
      .flatMap(({ key, a, b }) => [[a, b], [b, a]].map(([from, to]) => ({ key, from, to, rate: this.#network.counters.between(from, to) ?? 0 })))
      .filter(({ rate }) => levelOf(rate).from > 0)
      .sort((x, y) => y.rate - x.rate).slice(0, MAX_BUSY_LINKS)
      .map(({ key, from, to, rate }) => [key, this.#way(from, to), bits(rate)]);
    fill(box, rows, () => [
      element("p", { class: "note" }, "Select a switch, link, host or replica on the map or in the list."),
      rows.length === 0 ? [] : table("Busiest links", ["direction", "rate"],
        rows.map(([key, way, rate]) => [objectButton("link", key, way, this.#select), rate])),
    ]);
  }

  #way(from, to) {
    return [from, to].map(end => this.#network.nameOf(end.dpid)).join(" → ");
  }

  #switchData(id) {
    const sw = this.#network.switches.get(id);
    if (!sw) return null;
    const channels = this.#network.replicas.map(replica => [replica.id, this.#network.delayOf(id, replica.id) ?? null]);
    const hosts = this.#network.hosts.filter(host => host.location.dpid === id);
    const packetIns = this.#network.packetInsOf(sw)?.toFixed(1);
    return { sw, leader: this.#network.leaderOf(sw), channels, hosts, packetIns };
  }

  #switch(id, { sw, leader, channels, hosts, packetIns }) {
    return [
      element("h2", { class: "name" }, `Switch ${sw.title}`),
      facts([
        ["Led by", replicaButton(leader, this.#replicaStyles(), this.#select)],
        ["Partition", sw.partition ?? "none"],
        ["State", sw.connected ? "connected" : "not connected"],
        ["Packet-ins", packetIns === undefined ? "not measured" : `${packetIns} per second`],
        ["Datapath ID", id],
        ["OpenFlow", sw.openflow],
        ["Software", [sw.manufacturer, sw.hardware, sw.software].filter(Boolean).join(", ") || "unknown"],
      ]),
      this.#endButtons(sw.name),
      element("p", {}, "Search and change its ", element("a", { href: `#table=rules&switch=${id}` }, "rules"), " and ",
        element("a", { href: `#table=ports&switch=${id}` }, "ports"), "."),
      table("Control channels", ["replica", "role", "round trip"], channels.map(([replica, delay]) => [
        replicaButton(replica, this.#replicaStyles(), this.#select), replica === leader ? "leader" : "standby", millis(delay)])),
      hosts.length === 0 ? [] : table("Hosts", ["host", "MAC", "port"], hosts.map(host => [
        objectButton("host", host.mac, this.#network.hostName(host), this.#select), host.mac, this.#network.portName(host.location)])),
    ];
  }

  #portRows(id) {
    return [...this.#network.ports.values()].filter(port => port.dpid === id).map(port =>
      [port.port, port.name, port.up ? `up${speed(port.speedKbps)}` : "down", ...this.#network.counters.words(port)]);
  }

  #tablesOf(ports, { flows, groups, meters }) {
    if (!flows) return element("p", {}, "Loading …");
    const part = (name, list, heads, row, more = "") => list.length === 0
      ? element("p", { class: "note" }, `No ${name.toLowerCase()}.`)
      : table(`${name}${more}`, heads, list.map(row));
    const notShown = parts => parts ? ` (not shown: ${parts.join(", ")})` : "";
    const lines = (...texts) => element("ul", { class: "wrapped" }, texts.map(text => element("li", {}, text)));
    const instructionText = flow => [
      flow.meter === undefined ? [] : `meter:${flow.meter}`, flow.actions,
      flow.gotoTable === undefined ? [] : flow.gotoTable === ALLOW ? "allow" : `goto_table:${flow.gotoTable}`].flat().join(", ");
    const wanted = flows.flows.filter(flow => this.#showsInternal || !flow.auxiliary);
    const shown = wanted.slice(0, MAX_FLOWS);
    const total = wanted.length + flows.total - flows.flows.length;
    const more = total > shown.length ? `, first ${shown.length} of ${total}` : ` (${total})`;
    return [
      part("Ports", ports, ["port", "name", "state", "received", "sent", "lost"], row => row, ` (${ports.length})`),
      part("Flow rules", shown, ["table, priority", "rule", "state"], flow => [
        element("ul", {}, [this.#network.tableName(flow.table), flow.priority].map(text => element("li", {}, text))),
        lines(matchText(flow.match) + notShown(flow.unknownFields),
          `→ ${instructionText(flow) + notShown(flow.unknownActions) || "drop"}`),
        lines(state(flow), `${flow.packets ?? "–"} packets`,
          flow.foreign ? `foreign, cookie ${flow.cookie}` : flow.owner || "an app", ...(flow.purpose ? [flow.purpose] : []))], more),
      internalRulesButton(flows.flows.filter(flow => flow.auxiliary).length, this.#showsInternal, () => {
        this.#showsInternal = !this.#showsInternal;
        this.#render();
      }),
      part("Groups", groups.groups, ["group", "type", "buckets", "state", "packets", "by bucket"], group =>
        [group.id, group.type, group.buckets.length, state(group), group.packets ?? "–", group.bucketPackets?.join(", ") ?? "–"]),
      part("Meters", meters.meters, ["meter", "rate", "state", "packets", "dropped"], meter =>
        [meter.id, `${meter.rate} ${meter.unit}`, state(meter), meter.packets ?? "–", meter.droppedPackets ?? "–"]),
    ];
  }

  #endButtons(name) {
    return element("div", { class: "row" }, ["from", "to"].map(end => element("button",
      { type: "button", "data-key": `path ${end}`, onclick: () => this.#setEnd(end, name) }, `Path ${end} here`)));
  }

  #linkData(key) {
    const link = [...this.#network.links, ...this.#network.lostLinks].find(each => each.key === key);
    if (!link) return null;
    const { fromA, fromB } = link.capacitiesMbps;
    const load = [[link.a, link.b, fromA], [link.b, link.a, fromB]].map(([from, to, mbps]) => {
      const rate = this.#network.counters.between(from, to);
      const share = mbps > 0 ? `${(rate / (1e4 * mbps)).toFixed(1)} % of ${bits(1e6 * mbps)}` : "unknown";
      return [this.#way(from, to), ...(rate === undefined ? ["unknown", "unknown"] : [bits(rate), share])];
    });
    return { ...link, load };
  }

  #link({ a, b, directions, load, latencyMillis }) {
    const end = ({ dpid, port }) => element("span", {},
      objectButton("switch", dpid, this.#network.nameOf(dpid), this.#select), ` ${this.#network.portName({ dpid, port })}`);
    return [
      element("h2", { class: "name" }, "Link"),
      facts([["One end", end(a)], ["Other end", end(b)], ["State", ["down", "up in one direction only", "up"][directions]],
        ["Latency", millis(latencyMillis)]]),
      table("Load", ["direction", "rate", "utilisation"], load),
    ];
  }

  #hostData(mac) {
    const host = this.#network.hosts.find(host => host.mac === mac) ?? null;
    return host && { ...host, isCutOff: this.#network.portAt(host.location)?.up === false };
  }

  #host(host) {
    const { dpid, port } = host.location;
    return [
      element("h2", { class: "name" }, `Host ${this.#network.hostName(host)}`),
      facts([
        ["MAC", host.mac],
        ["Addresses", host.addresses.join(", ") || "none seen"],
        ["VLAN", host.vlan === 0 ? "untagged" : host.vlan],
        ["At", element("span", {}, objectButton("switch", dpid, this.#network.nameOf(dpid), this.#select), ` ${this.#network.portName({ dpid, port })}`)],
        ["Since", new Date(host.since).toLocaleString("en-GB")],
      ]),
      host.isCutOff ? element("p", { class: "failure" }, "Its port is disabled or has no cable. ",
        element("a", { href: `#table=ports&switch=${dpid}` }, "Show the ports")) : [],
      this.#endButtons(this.#network.hostName(host)),
    ];
  }

  #replicaData(id) {
    const replica = this.#network.replicas.find(each => each.id === id);
    if (!replica) return null;
    const measured = this.#network.seer?.replicas.find(each => each.id === id);
    const { reachable, ready, reasons, url, leads, drained } = replica;
    const load = measured && [measured.cpu, measured.memory].map(share => (share == null ? null : Math.round(share * 20) * 5));
    const switches = [...this.#network.switches.values()].filter(sw => this.#network.leaderOf(sw) === id).length;
    return { reachable, ready, reasons, url, leads, drained, switches, load, delays: measured?.replicaRttMs ?? {} };
  }

  #replica(id, data) {
    const percent = share => (share == null ? "unknown" : `about ${share} %`);
    return [
      element("h2", { class: "name" }, replicaButton(id, this.#replicaStyles(), this.#select), " replica"),
      facts([
        ["Health", data.ready ? "ready" : data.reasons.join("; ")],
        ["Leads", `${leadership(data)} with ${count(data.switches, "switch", "switches")}`],
        ["CPU", percent(data.load?.[0])],
        ["Memory", percent(data.load?.[1])],
        ["Address", data.url ?? "unknown"],
      ]),
      Object.keys(data.delays).length === 0
        ? element("p", { class: "note" }, "No delays: SEER does not measure any.")
        : table("Round trips to replicas", ["replica", "round trip"],
          Object.entries(data.delays).map(([other, delay]) => [replicaButton(other, this.#replicaStyles(), this.#select), delay == null ? "–" : millis(delay)])),
    ];
  }
}
