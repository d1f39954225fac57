// Shows the replicas, the partitions with their leaders, and the apps.

import { moveLeader, setApp } from "./actions.js";
import { byId, count, element, fill, table } from "./dom.js";
import { UNKNOWN_STYLE, replicaSymbol } from "./replica-styles.js";

/** Returns a button that shows a replica's symbol and name, and selects the replica. */
export function replicaButton(id, styles, select) {
  if (!id) {
    return element("span", { class: "tag" }, replicaSymbol(UNKNOWN_STYLE), "none");
  }
  return element("button", { type: "button", class: "tag", "data-key": `replica ${id}`, onclick: () => select({ kind: "replica", id }) },
    replicaSymbol(styles.get(id) ?? UNKNOWN_STYLE), id);
}

function health({ reachable, ready, reasons }) {
  return element("span", { class: `state ${ready ? "good" : "bad"}` },
    ready ? "✓ ready" : reachable === false ? "✕ not responding" : `! ${reasons.join("; ")}`);
}

/** Returns a text that lists the partitions that a replica leads. */
export function leadership({ leads, drained }) {
  return `${leads.join(", ") || "nothing"}${drained ? " (drained)" : ""}`;
}

export function showReplicas(container, network, styles, select) {
  const rows = network.replicas.map(({ id, reachable, ready, reasons, url, leads, drained }) => ({ id, reachable, ready, reasons, url, leads, drained }));
  fill(container, [rows, network.self], () => table("Replicas", ["replica", "health", "leads", "page"],
    rows.map(row => [
      replicaButton(row.id, styles, select),
      health(row),
      leadership(row),
      row.id === network.self ? "this one" : row.url ? element("a", { href: `${row.url}/`, "data-key": row.url }, row.url.replace("http://", "")) : "unknown",
    ])));
}

export function showAlarms(container, network) {
  const rows = network.alarms.map(alarm => [network.locationName(alarm), alarm.message]);
  Object.assign(byId("alarm-count"), { hidden: rows.length === 0, textContent: `! ${count(rows.length, "alarm")}` });
  fill(container, rows, () => rows.length === 0 ? "none" : table("Alarms", ["place", "alarm"], rows));
}

/** Returns whether a partition should be shown. That is the system partition, and every partition with switches. */
export function isInUse(partition) {
  return partition.id === "system" || partition.switches > 0;
}

let showsUnused = false;

/** Shows the leader of each partition in use, with buttons to move it to another replica. */
export function showPartitions(container, network, styles) {
  const rows = network.partitions.map(({ id, leader, switches }) => ({ id, leader, switches }));
  const replicas = network.replicas.map(({ id, reachable }) => ({ id, reachable }));
  const unused = rows.filter(row => !isInUse(row)).length;
  const toggle = () => {
    showsUnused = !showsUnused;
    showPartitions(container, network, styles);
  };
  fill(container, [rows, replicas, showsUnused], () => [
    table("Leaders of partitions", ["partition", ...replicas.map(each => each.id), "switches"],
      rows.filter(row => showsUnused || isInUse(row)).map(row => [row.id, ...replicas.map(replica => leaderButton(row, replica, styles)), row.switches])),
    unused === 0 ? [] : element("button", { type: "button", class: "plain", "data-key": "unused", onclick: toggle },
      `${showsUnused ? "Hide" : "Show"} ${count(unused, "partition")} without switches`),
  ]);
}

function leaderButton(partition, { id, reachable }, styles) {
  const key = { type: "button", "data-key": `${partition.id} ${id}` };
  if (partition.leader === id) {
    return element("button", { ...key, class: "leads", "aria-disabled": "true", "aria-label": `${id} leads ${partition.id}` },
      replicaSymbol(styles.get(id)), "leads");
  }
  return element("button", {
    ...key,
    class: "move",
    disabled: !reachable,
    "aria-label": `Move the leadership of ${partition.id} to ${id}`,
    onclick: event => moveLeader(event.currentTarget, partition.id, id),
  }, "move");
}

/** Returns an app's state on each replica, or a single text if all states are the same. */
function onReplicas(states) {
  const words = states.map(({ state, reason }) => `${state}${reason ? ` (${reason})` : ""}`);
  return new Set(words).size === 1 ? `${words[0]} on all`
    : element("ul", {}, states.map(({ id }, i) => element("li", {}, `${id}: ${words[i]}`)));
}

export function showApps(container, network) {
  const rows = network.apps.map(app => ({
    name: app.name,
    order: app.order ?? "-",
    desiredState: app.desiredState,
    version: app.version || "built in",
    states: Object.entries(app.replicas).map(([id, { state, reason }]) => ({ id, state, reason })),
    warnings: app.warnings ?? [],
  }));
  fill(container, rows, () => [
    table("Apps", ["app", "order", "version", "requested", "on the replicas", "change"], rows.map(row => [
      row.name,
      row.order,
      row.version,
      row.desiredState,
      onReplicas(row.states),
      appButton(row),
    ])),
    ...rows.flatMap(row => row.warnings.map(text => element("p", { class: "warning" }, `Warning: ${row.name}: ${text}`))),
    element("p", { class: "note" }, `${count(rows.length, "app")}. Install and remove apps with vantage app.`),
  ]);
}

export function appButton({ name, desiredState }) {
  const [word, state] = desiredState === "running" ? ["Stop", "stopped"] : ["Start", "running"];
  return element("button", {
    type: "button",
    class: "change",
    "data-key": `app ${name}`,
    "aria-label": `${word} app ${name}`,
    onclick: event => setApp(event.currentTarget, name, state),
  }, word);
}

/** The cluster is read more often than this, so the notice stays for as long as the answers are old. */
const AGE_SHOWN_MILLIS = 5000;
let ageTimer;

addEventListener("stale", ({ detail: seconds }) => {
  Object.assign(byId("age"), { textContent: `No leader: this view may be ${seconds} s old`, hidden: false });
  clearTimeout(ageTimer);
  ageTimer = setTimeout(() => byId("age").hidden = true, AGE_SHOWN_MILLIS);
});
