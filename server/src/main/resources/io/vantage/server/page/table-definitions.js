// Defines the tables: where their items come from, their columns, and the changes that they offer.

import { send } from "./actions.js";
import { read } from "./api.js";
import { appButton, leadership } from "./cluster.js";
import { bits } from "./counters.js";
import { byId, element, millis } from "./dom.js";
import { addIntent, addRoute, configureApp, editRule, showLog } from "./forms.js";

const READ_MILLIS = 60000;
const STALE_MILLIS = 30000;
const STATE_CLASSES = { added: "good", installed: "good", running: "good", failed: "bad", refused: "bad" };

const list = async (name, query = "") => (await read(name + query, READ_MILLIS))[name];
const keyOf = flow => flow.dpid + flow.text;
const code = text => element("code", {}, text);
const entryState = ({ state, reason }) => state.toLowerCase().replace("_", " ") + (reason ? `: ${reason}` : "");
const entryClass = ({ state }) => STATE_CLASSES[state.toLowerCase()] ?? "";
const stateColumn = (textOf, classOf) => ["state", textOf, (text, item) => element("span", { class: `state ${classOf(item)}` }, text)];
const goodIf = flag => item => (item[flag] ? "good" : "bad");

function appErrors(app) {
  return Object.entries(app.replicas).filter(([, status]) => status.lastFailure)
    .map(([replica, { failures, lastFailure }]) => `${failures} on ${replica}, last: ${lastFailure.error}`).join(". ");
}

function appClass(app) {
  const classes = Object.values(app.replicas).map(entryClass);
  return classes.includes("bad") ? "bad" : classes.includes("") ? "" : "good";
}

function button(text, key, onclick) {
  return element("button", { type: "button", class: "change", "data-key": `${text} ${key}`, "aria-label": `${text} ${key}`,
    onclick: event => onclick(event.currentTarget) }, text);
}

/** Gives each rule its packets per second, from the last two different readings of its counters. */
function withRates(flows, before) {
  const known = new Map(before.map(flow => [keyOf(flow), flow]));
  for (const flow of flows) {
    const last = known.get(keyOf(flow));
    const seconds = (Date.parse(flow.readAt) - Date.parse(last?.readAt)) / 1000;
    flow.rate = seconds > 0 && flow.packets >= last.packets ? (flow.packets - last.packets) / seconds : last?.rate;
  }
  return flows;
}

/**
 * Returns the tables by name. Each has these parts:
 *
 * - `load` returns the items, given the previous ones.
 * - `columns` are lists of a heading, a function from an item to a text or number, and optionally a formatter,
 *   which gets that value and the item.
 * - `buttons` returns the changes for an item, and `add` has the text and the action of the button for a new item.
 */
export function defineTables(network) {
  const name = item => network.nameOf(item.dpid);
  const toMap = (text, item) => element("a", { href: `#chosen=switch+${item.dpid ?? item.id}` }, text);
  const switchColumn = ["switch", name, toMap];
  const peerOf = port => network.linksAt(port).map(({ a, b }) => network.locationName(a.dpid === port.dpid ? b : a));
  const hostsAt = port => network.hosts.filter(({ location }) => location.dpid === port.dpid && location.port === port.port);
  // The last reading of a switch can still have a rule that the user has just removed. It is listed without an owner.
  const justRemoved = new Set();
  const isGone = flow => !flow.owner && justRemoved.has(keyOf(flow));
  const removeRule = (self, flow) => {
    const [path, body] = [`switches/${flow.dpid}/flows/text`, { text: flow.text, owner: flow.owner || "web" }];
    const undo = button("Undo", "the removal", again => send(again, `added to ${name(flow)} again: ${flow.text}`, "POST", path, body));
    return send(self, `removed from ${name(flow)}: ${flow.text}`, "DELETE", path, body).then(hasWorked => {
      if (!hasWorked) return;
      byId("status").append(" ", undo);
      justRemoved.add(keyOf(flow));
      setTimeout(() => justRemoved.delete(keyOf(flow)), STALE_MILLIS);
    });
  };
  return {
    switches: {
      load: () => [...network.switches.values()],
      columns: [["switch", sw => sw.title, toMap], ["datapath ID", sw => sw.id, code], stateColumn(sw => (sw.connected ? "connected" : "not connected"), goodIf("connected")),
        ["master", sw => network.leaderOf(sw)], ["partition", sw => sw.partition], ["OpenFlow", sw => sw.openflow], ["ports", sw => sw.ports],
        ["software", sw => `${sw.hardware} ${sw.software}`]],
    },
    ports: {
      load: () => [...network.ports.values()].filter(port => port.up || port.port !== "local"),
      columns: [switchColumn, ["port", port => port.port], ["name", port => port.name], stateColumn(port => (port.up ? "up" : "down"), goodIf("up")),
        ["leads to", port => [...peerOf(port), ...hostsAt(port).map(host => network.hostName(host))].join(", ")],
        ...["received", "sent"].map(way => [way, port => network.counters.rate(port, way), rate => bits(rate)])],
      buttons: port => [button(port.up ? "Disable" : "Enable", network.locationName(port), self => send(self,
        `${network.locationName(port)} is ${port.up ? "disabled" : "enabled"}`, "PUT",
        `switches/${port.dpid}/ports/${/^[a-z][\w.-]*$/i.test(port.name) ? port.name : port.port}/state`, { enabled: !port.up }))],
    },
    links: {
      load: async () => (await list("links", "?all=true")).map(link => ({ ...link, dpid: link.from.dpid })),
      columns: [["from", link => network.locationName(link.from)], ["to", link => network.locationName(link.to)],
        ["state", link => (link.up ? "up" : "down")], ["latency", link => link.latencyMillis, millis],
        ["load", link => network.counters.between(link.from, link.to), rate => bits(rate)], ["capacity", link => link.capacityMbps, mbps => bits(1e6 * mbps)],
        ["weight", link => link.weight]],
    },
    hosts: {
      load: () => network.hosts.map(host => ({ ...host, dpid: host.location.dpid })),
      columns: [["host", host => network.hostName(host)], ["MAC", host => host.mac, code], ["addresses", host => host.addresses.join(", ")],
        ["VLAN", host => host.vlan || ""], switchColumn, ["port", host => host.location.port]],
    },
    rules: {
      load: async before => withRates((await list("flows", "?all=true")).filter(flow => !isGone(flow)), before),
      columns: [switchColumn, ["table", flow => network.tableName(flow.table)], ["priority", flow => flow.priority], ["rule", flow => flow.text, code],
        ["owner", flow => (flow.foreign ? "another controller" : flow.owner || "an app")], ["purpose", flow => flow.purpose ?? ""],
        stateColumn(entryState, entryClass),
        ["packets", flow => flow.packets], ["packets/s", flow => flow.rate, rate => rate.toFixed(1)]],
      add: ["Add rule", dpid => editRule(network, dpid)],
      buttons: flow => (flow.internal ? [] : [
        button("Change", `${name(flow)} ${flow.text}`, () => editRule(network, flow.dpid, flow)),
        button("Remove", `${name(flow)} ${flow.text}`, self => removeRule(self, flow))]),
    },
    groups: {
      load: () => list("groups"),
      columns: [switchColumn, ["group", group => group.id, String], ["type", group => group.type],
        ["buckets", group => [...new Set(group.buckets.map(bucket => `[${bucket.actions}]`))].join(" "), code],
        ["owner", group => group.owner], ["purpose", group => group.purpose ?? ""], stateColumn(entryState, entryClass), ["packets", group => group.packets]],
    },
    meters: {
      load: () => list("meters"),
      columns: [switchColumn, ["meter", meter => meter.id, String], ["rate", meter => meter.rate], ["unit", meter => meter.unit], ["owner", meter => meter.owner],
        stateColumn(entryState, entryClass), ["packets", meter => meter.packets], ["dropped", meter => meter.droppedPackets]],
    },
    intents: {
      load: () => list("intents"),
      columns: [["intent", intent => intent.id], ["type", intent => intent.type],
        ["connects", ({ a, b, ingress = [], egress = [] }) =>
          (a ? [a, b].map(mac => network.hostNamed(mac)) : [...ingress, ...egress].map(port => network.locationName(port))).join(", ")],
        ["path", ({ paths: [path] }) => path && [path.from, ...path.links.map(link => link.to)].map(name).join(" → ")],
        stateColumn(entryState, entryClass)],
      add: ["Add intent", () => addIntent(network)],
      buttons: ({ id }) => [button("Remove", id, self => send(self, `removing the intent ${id}`, "DELETE", `intents/${encodeURIComponent(id)}`))],
    },
    traffic: {
      load: () => list("traffic"),
      columns: [["protocol", flow => flow.protocol], ["from", flow => flow.from, code], ["to", flow => flow.to, code],
        ["rate", flow => flow.mbps, mbps => bits(1e6 * mbps)],
        ["path", flow => flow.path.map(dpid => network.nameOf(dpid)).join(" → ")], ["reason", flow => flow.reason]],
    },
    routes: {
      load: () => list("routes"),
      columns: [["prefix", route => route.prefix], ["via", route => route.via], ["origin", route => route.origin],
        stateColumn(route => (route.active ? "active" : "not in use"), goodIf("active"))],
      add: ["Add route", addRoute],
      buttons: ({ prefix, origin }) => (origin !== "dynamic" ? [] :
        [button("Remove", prefix, self => send(self, `removed the route to ${prefix}`, "POST", "routes", { withdraw: [prefix] }))]),
    },
    apps: {
      load: () => list("apps"),
      columns: [["app", app => app.name], ["description", app => app.description], ["version", app => app.version || "built in"],
        stateColumn(app => [...new Set(Object.values(app.replicas).map(entryState))].join(", "), appClass),
        ["errors", appErrors], ["warnings", app => app.warnings.join(". ")]],
      buttons: app => [button("Settings", app.name, () => configureApp(app.name)), button("Log", app.name, () => showLog(app.name)), appButton(app)],
    },
    replicas: {
      load: () => network.replicas,
      columns: [["replica", replica => replica.id], stateColumn(replica => (replica.ready ? "ready" : `not ready: ${replica.reasons.join(", ")}`), goodIf("ready")),
        ["leads", leadership], ["address", replica => replica.url]],
      buttons: ({ id, drained }) => [button(drained ? "Undrain" : "Drain", id, self =>
        send(self, drained ? `${id} may lead again` : `${id} hands over its partitions`, drained ? "DELETE" : "PUT", `replicas/${id}/drain`))],
    },
    alarms: {
      load: () => network.alarms,
      columns: [["place", alarm => network.locationName(alarm)], ["alarm", alarm => alarm.kind], ["details", alarm => alarm.message]],
      buttons: ({ kind, dpid }) => (kind === "refused" ? [element("a", { href: `#table=rules&switch=${dpid}&sort=-state` }, "Show rules")] : []),
    },
  };
}
