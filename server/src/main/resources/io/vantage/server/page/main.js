// The entry point of the web UI. It keeps the selection in the URL, so that the selection survives a failover.

import { announce } from "./actions.js";
import { request, token } from "./api.js";
import { isInUse, showAlarms, showApps, showPartitions, showReplicas } from "./cluster.js";
import { loadLegend } from "./counters.js";
import { Details } from "./details.js";
import { byId, element, fill } from "./dom.js";
import { findAnother } from "./failover.js";
import { readOutlines } from "./geography.js";
import { Layout } from "./layout.js";
import { logIn } from "./login.js";
import { NetworkMap } from "./map.js";
import { Network } from "./network.js";
import { PathFinder } from "./path.js";
import { Rates } from "./rates.js";
import { assignStyles, replicaSymbol } from "./replica-styles.js";
import { Search } from "./search.js";
import { SeerView } from "./seer.js";
import { TableView } from "./table-view.js";
import { followAlarms } from "./timeline.js";
import { Tracer } from "./trace.js";
import { showWanEmulator } from "./wan.js";

const TABS = ["details", "trace", "cluster", "seer", "timeline"];

const network = new Network();
const layout = new Layout();
let styles = new Map();
let selected = null;
const address = new URLSearchParams(location.hash.slice(1));
const map = new NetworkMap(byId("map"), layout, select);
const path = new PathFinder(network, () => {
  showRoute();
  saveInUrl({ from: byId("path-from").value, to: byId("path-to").value });
});
const tracer = new Tracer(network, () => {
  showRoute();
  saveInUrl({ trace: tracer.query.join(" ") });
});
const details = new Details(network, () => styles, select, (end, name) => path.set(end, name));
const tableView = new TableView(network, address, saveInUrl);
new SeerView(network, () => styles, select);

function saveInUrl(values) {
  Object.entries(values).forEach(([key, value]) => (value ? address.set(key, value) : address.delete(key)));
  history.replaceState(null, "", `#${address}`);
}

/** Highlights the trace on the map while the trace panel is open. Otherwise, highlights the path. */
function showRoute() {
  const { route } = byId("panel-trace").hidden ? path : tracer;
  map.set({ route });
}

function select(chosen) {
  const before = document.activeElement;
  selected = chosen;
  map.set({ selected });
  if (chosen) {
    map.reveal(chosen.id);
    showTab("details");
  }
  details.show(chosen);
  byId("chosen").textContent = chosen ? describeSelection(chosen) : "";
  saveInUrl({ chosen: chosen && `${chosen.kind} ${chosen.id}` });
  if (before !== document.body && !(before.isConnected && before.checkVisibility())) {
    byId("details").focus();
  }
}

/** Describes the selection for screen readers. */
function describeSelection({ kind, id }) {
  const sw = kind === "switch" && network.switches.get(id);
  return sw ? `switch ${sw.title}, led by ${network.leaderOf(sw) ?? "no replica"}` : `${kind} ${id}`;
}

function showTab(name) {
  for (const tab of TABS) {
    const isShown = tab === name;
    byId(`tab-${tab}`).setAttribute("aria-selected", isShown);
    byId(`tab-${tab}`).tabIndex = isShown ? 0 : -1;
    byId(`panel-${tab}`).hidden = !isShown;
  }
  saveInUrl({ tab: name });
  showRoute();
  tracer.refresh();
}

function startTabs() {
  TABS.forEach((name, number) => {
    byId(`tab-${name}`).addEventListener("click", () => showTab(name));
    byId(`tab-${name}`).addEventListener("keydown", event => {
      const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
      if (step) {
        const next = TABS[(number + step + TABS.length) % TABS.length];
        showTab(next);
        byId(`tab-${next}`).focus();
      }
    });
  });
}

function setTheme(theme) {
  document.documentElement.dataset.theme = theme;
  byId("theme").setAttribute("aria-pressed", theme === "dark");
  map.recolour();
}

function startTheme() {
  const system = matchMedia("(prefers-color-scheme: dark)");
  const current = () => address.get("theme") ?? (system.matches ? "dark" : "light");
  system.addEventListener("change", () => setTheme(current()));
  byId("theme").addEventListener("click", () => {
    saveInUrl({ theme: current() === "dark" ? "light" : "dark" });
    setTheme(current());
  });
  setTheme(current());
}

function startMapControls() {
  byId("levels").replaceChildren(...loadLegend());
  byId("zoom-in").addEventListener("click", () => map.zoom(1.25));
  byId("zoom-out").addEventListener("click", () => map.zoom(0.8));
  byId("export").addEventListener("click", exportCounters);
  byId("fit").addEventListener("click", () => map.fit());
  byId("spread").addEventListener("click", () => {
    layout.reset(network);
    map.show(network, styles);
  });
  for (const name of ["hosts", "names", "channels"]) {
    byId(`show-${name}`).addEventListener("change", event => map.set({ [name]: event.currentTarget.checked }));
  }
}

/** Downloads the counters with a request, because a plain link would be sent without the token. */
async function exportCounters(event) {
  event.preventDefault();
  try {
    const href = URL.createObjectURL(await (await request("counters.csv?seconds=1", {}, 30000)).blob());
    element("a", { href, download: "counters.csv" }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60000);
  } catch (failure) {
    announce(`the counters could not be exported: ${failure.message}`, true);
  }
}

function showCluster() {
  styles = assignStyles(network.replicas.map(replica => replica.id));
  fill(byId("self"), [network.self, network.ready, network.lost], () => [
    replicaSymbol(styles.get(network.self)), element("span", {}, `${network.self} ${network.ready ? "is ready" : "is not ready"}`)]);
  const used = network.partitions.filter(isInUse).map(({ id }) => id);
  const replicas = network.replicas.map(({ id, reachable, leads }) => [id, reachable, leads.filter(each => used.includes(each))]);
  fill(byId("legend"), replicas, () => replicas.map(([id, reachable, leads]) => element("li", {}, replicaSymbol(styles.get(id)),
    reachable === false ? `${id} does not answer` : `${id}${leads.length > 0 ? ` leads ${leads.join(", ")}` : ""}`)));
  byId("show-channels").parentElement.hidden = replicas.length === 1;
  showReplicas(byId("replicas"), network, styles, select);
  showPartitions(byId("partitions"), network, styles);
  showMap();
}

let drawn = "";

/** Redraws the map only if what it shows has changed. */
function showMap() {
  const state = JSON.stringify([network.replicas.map(({ id, reachable }) => [id, reachable]), network.partitions.map(({ leader }) => leader)]);
  if (state !== drawn) {
    drawn = state;
    layout.update(network);
    map.show(network, styles);
  }
}

function showStructure() {
  drawn = "";
  showMap();
  showOutlines();
  byId("spread").hidden = layout.geographic;
  network.changes.forEach(({ text, isDown }) => announce(text, isDown, ""));
}

async function showOutlines() {
  map.set({ outlines: layout.geographic ? await readOutlines() : [] });
}

function onLost() {
  const name = network.self || location.host;
  fill(byId("self"), ["lost", name], () => `${name} does not answer`);
  announce(`${name} does not answer. Looking for another replica`, true);
  findAnother(network, url => {
    address.set("left", network.self);
    location.replace(`${url}/#${address}&token=${encodeURIComponent(token())}`);
  }, others => announce(others === 0 ? "no other replicas are known" : "no other replica answers either, retrying", true));
}

/** Follows a link to a table, or to an object on the map. The other parameters stay, such as the theme. */
function onLink() {
  const target = new URLSearchParams(location.hash.slice(1));
  if (target.has("login") || target.has("token")) return; // The page is being reloaded.
  tableView.go(target);
  const [kind, id] = (target.get("chosen") ?? "").split(" ");
  if (id && id !== selected?.id) select({ kind, id });
}

function start() {
  tableView.go(new URLSearchParams(address));
  addEventListener("hashchange", onLink);
  followAlarms(network);
  startTabs();
  startMapControls();
  new Search(network, select);
  new Rates(network);
  network.addEventListener("cluster", showCluster);
  network.addEventListener("replicas", showCluster);
  network.addEventListener("alarms", () => showAlarms(byId("alarms"), network));
  network.addEventListener("structure", showStructure);
  network.addEventListener("counters", () => map.showLoad(network.counters));
  network.addEventListener("apps", () => showApps(byId("apps"), network));
  network.addEventListener("wan", () => showWanEmulator(network, styles, select));
  network.addEventListener("seer", () => selected && map.set({}));
  network.addEventListener("lost", onLost);
  network.addEventListener("found", () => announce(`${network.self} answers again`));
  map.set({ delayOf: (dpid, replica) => network.delayOf(dpid, replica) });
  byId("path-from").value = address.get("from") ?? "";
  byId("path-to").value = address.get("to") ?? "";
  const tab = TABS.find(name => name === address.get("tab")) ?? TABS[0];
  const [kind, id] = (address.get("chosen") ?? "").split(" ");
  if (id) select({ kind, id });
  if (address.has("trace")) tracer.ask(address.get("trace").split(" "));
  showTab(tab);
  network.addEventListener("cluster", announceFailover, { once: true });
  network.start();
}

/** Tells the user if the web UI has just failed over from another replica. */
function announceFailover() {
  if (address.has("left")) {
    announce(`${address.get("left")} did not answer. This is now the page of ${network.self}`);
    saveInUrl({ left: "" });
  }
}

startTheme();
if (await logIn(address)) start();
