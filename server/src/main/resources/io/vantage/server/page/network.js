// The data of the web UI. It is read from the replica, and read again when an event reports a change.

import { requestEmulator, ApiError, follow, read, readText } from "./api.js";
import { Counters } from "./counters.js";
import { readLocations } from "./locations.js";
import { changes, point } from "./topology-changes.js";

const STRUCTURE = ["switch-changed", "port-changed", "link-changed", "host-changed", "switch-assigned", "move-changed", "move-ended"];
const EVENTS = [...STRUCTURE, "leadership-changed", "configuration-changed"];
/** The topology is also read periodically, because some changes cause no event, such as host names and forgotten links. */
const STRUCTURE_MILLIS = 10000;
/** This is long, because a read may first have to wait for one of the browser's six connections to the replica. */
const CLUSTER_DEADLINE_MILLIS = 5000;
const LOST_AFTER_FAILURES = 2;
/** The status of a replica that has not reported yet. Null means that its reachability is unknown. */
const NO_REPORT = { reachable: null, ready: false, reasons: ["no report yet"] };

/** Returns a key that is the same for both directions of a link. */
export function linkKey({ from, to }) {
  return [point(from), point(to)].sort().join("-");
}

/** Merges the two directions of each link. */
function merged(links) {
  const all = new Map();
  for (const { from, to, latencyMillis, capacityMbps } of links) {
    const [a, b] = point(from) < point(to) ? [from, to] : [to, from];
    const key = linkKey({ from, to });
    const other = all.get(key);
    all.set(key, {
      key, a, b,
      latencyMillis: latencyMillis ?? other?.latencyMillis,
      capacitiesMbps: { ...other?.capacitiesMbps, [from === a ? "fromA" : "fromB"]: capacityMbps },
      directions: (other?.directions ?? 0) + 1,
    });
  }
  return [...all.values()];
}

/** Dispatches the events "cluster", "replicas", "alarms", "structure", "counters", "seer", "apps", "intents", "wan", "lost" and "found". */
export class Network extends EventTarget {
  self = "";
  ready = false;
  replicas = [];
  alarms = [];
  partitions = [];
  switches = new Map();
  links = [];
  /** Links that have failed in both directions. */
  lostLinks = [];
  ports = new Map();
  /** The links and ports that went down or came back with the last "structure" event. */
  changes = [];
  counters = new Counters();
  hosts = [];
  locations = new Map();
  seer = null;
  apps = [];
  intents = [];
  /** The emulated network, or null in a real network. */
  wan = null;
  wanUrl = undefined;
  lost = false;
  /** The names of ports and tables, by kind and ID. Switches and hosts come with their names. */
  #names = new Map();
  #failures = 0;
  #membership = [];
  #reports = new Map();
  #structureText = "";
  #structureReads = 0;
  #structureShown = 0;
  #due = null;

  start() {
    this.#poll(1000, () => this.#checkReplica());
    this.#poll(1500, () => this.#readReplicas());
    this.#poll(2000, () => this.#readAlarms());
    this.#poll(STRUCTURE_MILLIS, () => this.#readStructure());
    this.#poll(2000, () => this.#readCounters());
    this.#poll(1000, () => this.#readSeer());
    this.#poll(2000, () => this.readApps());
    this.#poll(2000, () => this.#readIntents());
    this.#poll(2000, () => this.#readWan());
    this.#followEvents();
    addEventListener("pageshow", event => event.persisted && this.#followEvents());
  }

  async #followEvents() {
    // Browsers allow six connections to a server. A page that is cached for the back button must not keep one open.
    const hidden = new AbortController();
    addEventListener("pagehide", () => hidden.abort(), { signal: hidden.signal });
    const failure = await follow(`events?types=${EVENTS.join(",")}`, hidden.signal,
      type => (type === "leadership-changed" ? this.readCluster() : this.#readStructureSoon())).catch(caught => caught);
    if (!hidden.signal.aborted) {
      hidden.abort();
      this.readCluster();
      setTimeout(() => this.#followEvents(), failure instanceof ApiError ? 5000 : 1000);
    }
  }

  /** Runs a task periodically until it returns false. Errors do not stop it. */
  async #poll(periodMillis, task) {
    try {
      if ((await task()) === false) return;
    } catch (failure) {
      console.debug(failure);
    }
    setTimeout(() => this.#poll(periodMillis, task), periodMillis);
  }

  #dispatch(type) {
    this.dispatchEvent(new Event(type));
  }

  async readCluster() {
    await this.#readCluster().catch(failure => console.debug(failure));
  }

  async #readCluster() {
    const cluster = await read("cluster", CLUSTER_DEADLINE_MILLIS);
    this.self = cluster.replica;
    this.ready = cluster.ready;
    this.wanUrl = cluster.wanUrl;
    this.partitions = cluster.partitions;
    this.#membership = cluster.replicas;
    this.#mergeReplicaReports();
    this.#onResponse();
    this.#dispatch("cluster");
  }

  /**
   * Reads the cluster, and reports the replica as lost if that fails twice in a row. Other reads do not count, because
   * they overlap with this one, and one slow moment would make all of them fail.
   */
  async #checkReplica() {
    try {
      await this.#readCluster();
    } catch (failure) {
      if (failure instanceof ApiError) {
        this.#onResponse();
      } else if (++this.#failures === LOST_AFTER_FAILURES) {
        this.lost = true;
        this.#dispatch("lost");
      }
      throw failure;
    }
  }

  /** Reads the health of all replicas. An unreachable replica delays this by a second, and keeps its last known URL. */
  async #readReplicas() {
    const response = await read("members");
    response.members.forEach(replica => this.#reports.set(replica.id, { ...replica, url: replica.url ?? this.#reports.get(replica.id)?.url }));
    this.#mergeReplicaReports();
    if (this.self !== "") this.#dispatch("replicas");
  }

  async #readAlarms() {
    this.alarms = (await read("alarms")).alarms;
    this.#dispatch("alarms");
  }

  #mergeReplicaReports() {
    this.replicas = this.#membership.map(({ id, leads, drained }) => ({ ...(this.#reports.get(id) ?? NO_REPORT), id, leads, drained }));
  }

  #onResponse() {
    this.#failures = 0;
    if (this.lost) {
      this.lost = false;
      this.#dispatch("found");
    }
  }

  /** Reads the topology only once for a burst of events. The delay grows with the size of the network. */
  #readStructureSoon() {
    this.#due = this.#due ?? setTimeout(() => {
      this.#due = null;
      this.#readStructure().catch(failure => console.debug(failure));
    }, Math.min(400, 50 + this.switches.size));
  }

  async #readStructure() {
    const number = ++this.#structureReads;
    const texts = await Promise.all(["topology", "ports", "configuration", "names"].map(path => readText(path)));
    if (number < this.#structureShown) return; // a later read has superseded this one
    this.#structureShown = number;
    const text = [...texts, this.wan?.topology].join();
    if (text !== this.#structureText) {
      this.#structureText = text;
      this.#takeStructure(...texts.map(each => JSON.parse(each)));
    }
  }

  #takeStructure({ switches, links, failedLinks, hosts }, { ports }, { configuration }, { names }) {
    const before = { links: this.links, lostLinks: this.lostLinks, ports: this.ports, switches: this.switches };
    this.locations = readLocations(configuration, this.wan);
    this.#names = new Map(names.map(({ kind, id, name }) => [`${kind} ${id}`, name]));
    this.ports = new Map(ports.map(port => [point(port), { ...port, name: this.#names.get(`port ${point(port)}`) ?? port.name }]));
    this.switches = new Map(switches.map(sw => {
      const [name, site] = [sw.name ?? sw.id, this.locations.get(sw.id)?.name];
      return [sw.id, { ...sw, name, site, title: site && site !== name ? `${name} ${site}` : name }];
    }));
    // A lagging replica may know a link before the switch at its other end.
    const isDrawable = ({ from, to }) => this.switches.has(from.dpid) && this.switches.has(to.dpid);
    this.links = merged(links.filter(isDrawable));
    this.hosts = hosts;
    this.lostLinks = merged(failedLinks.filter(isDrawable)).filter(link => link.directions === 2).map(link => ({ ...link, directions: 0 }));
    this.changes = changes(before, this);
    this.#dispatch("structure");
  }

  /**
   * Reads the counters of all switches. This is skipped while nobody sees them, and done less often in a large network.
   */
  async #readCounters() {
    if (document.hidden) return;
    this.counters.take(await read("counters", 8000));
    this.#dispatch("counters");
    await new Promise(resolve => setTimeout(resolve, 8 * this.switches.size));
  }

  async #readSeer() {
    this.seer = await read("seer");
    this.#dispatch("seer");
  }

  async readApps() {
    this.apps = (await read("apps", 8000)).apps;
    this.#dispatch("apps");
  }

  /** Reads the intents after a change. If the replica has not applied the change yet, the next periodic read shows it. */
  async readIntents() {
    await this.#readIntents().catch(failure => console.debug(failure));
  }

  async #readIntents() {
    this.intents = (await read("intents")).intents;
    this.#dispatch("intents");
  }

  /** Reads the emulated network after a change. */
  async readWan() {
    await this.#readWan().catch(failure => console.debug(failure));
  }

  /** Reads the emulated network. Returns false if there is none, which ends the periodic reads. */
  async #readWan() {
    if (this.self === "") await this.readCluster();
    if (!this.wanUrl) return this.self === "";
    const before = this.wan;
    this.wan = await requestEmulator(this.wanUrl, "GET", "");
    if (before?.topology !== this.wan.topology) this.#readStructureSoon(); // to show its locations
    this.#dispatch("wan");
    return true;
  }

  /** Returns the replica that leads a switch, or undefined if there is none. */
  leaderOf(sw) {
    const partition = this.partitions.find(each => each.id === sw.partition);
    return (partition ? partition.leader : sw.master) ?? undefined;
  }

  /** Returns the round-trip time between a switch and a replica in milliseconds, if SEER has measured it. */
  delayOf(dpid, replica) {
    return this.seer?.replicas.find(each => each.id === replica)?.switchRttMs[dpid] ?? undefined;
  }

  nameOf(dpid) {
    return this.switches.get(dpid)?.name ?? dpid;
  }

  /** Returns the name of a port as the commands write it, such as s1-eth2 or core/uplink. */
  portName(end) {
    const [sw, port] = [this.nameOf(end.dpid), this.#names.get(`port ${point(end)}`) ?? String(end.port)];
    return port.startsWith(`${sw}-`) ? port : `${sw}/${port}`;
  }

  /** Returns the number of a flow table, followed by its name if it has one. */
  tableName(number) {
    return `${number} ${this.#names.get(`table ${number}`) ?? ""}`.trim();
  }

  /** Returns where an alarm is: the cluster, a switch or a port. */
  locationName({ dpid, port }) {
    return !dpid ? "the cluster" : port ? this.portName({ dpid, port }) : this.nameOf(dpid);
  }

  hostName(host) {
    return host.name ?? host.addresses[0] ?? host.mac;
  }

  /** Returns the host with this name or address. */
  findHost(text) {
    return this.hosts.find(host => host.name === text || [host.mac, ...host.addresses].includes(text.toLowerCase()));
  }

  portAt(end) {
    return this.ports.get(point(end));
  }

  linksAt(end) {
    return this.links.filter(({ a, b }) => point(a) === point(end) || point(b) === point(end));
  }

  /** Returns the name of a host, or its MAC address if it is unknown. */
  hostNamed(mac) {
    const host = this.hosts.find(each => each.mac === mac);
    return host ? this.hostName(host) : mac;
  }

  /** Returns the packet-ins per second from a switch to its leader, if SEER counts them. */
  packetInsOf(sw) {
    const leader = this.leaderOf(sw);
    return this.seer?.replicas.find(each => each.id === leader)?.packetInsPerSecond[sw.id] ?? undefined;
  }

  linkName(link) {
    return `${this.portName(link.a)} to ${this.portName(link.b)}`;
  }
}
