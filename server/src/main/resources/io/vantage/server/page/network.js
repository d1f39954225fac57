// The page's data: read from the replica, and again when its events report a change.

import { askEmulator, Refusal, follow, read, readText } from "./api.js";
import { changes, lostLinks, point } from "./changes.js";
import { Counters } from "./counters.js";
import { readPlaces } from "./places.js";

const STRUCTURE = ["switch-changed", "port-changed", "link-changed", "host-changed", "switch-assigned", "move-changed", "move-ended"];
const EVENTS = [...STRUCTURE, "leadership-changed", "configuration-changed"];
const STRUCTURE_MILLIS = 10000;
const LOST_AFTER_FAILURES = 2;
/** A replica without a report yet; null means that it is unknown whether it answers. */
const NOT_HEARD_OF = { reachable: null, ready: false, reasons: ["no report yet"] };

/** Returns s1 for datapath ID 1; keeps long IDs. */
function plainName(id) {
  const number = BigInt("0x" + id);
  return number < 1_000_000n ? "s" + number : id;
}

/** Returns a key that is the same for both directions of a link. */
export function linkKey({ from, to }) {
  return [point(from), point(to)].sort().join("-");
}

/** Merges the two directions of each link. */
function merged(links) {
  const all = new Map();
  for (const { from, to } of links) {
    const [a, b] = point(from) < point(to) ? [from, to] : [to, from];
    const key = linkKey({ from, to });
    const other = all.get(key);
    all.set(key, { key, a, b, directions: (other?.directions ?? 0) + 1 });
  }
  return [...all.values()];
}

/** Dispatches the events "cluster", "members", "alarms", "structure", "counters", "seer", "apps", "intents", "wan", "lost" and "found". */
export class Network extends EventTarget {
  self = "";
  ready = false;
  members = [];
  alarms = [];
  partitions = [];
  switches = new Map();
  links = [];
  /** Links that have gone down while the page was open. */
  lostLinks = [];
  ports = new Map();
  /** What has gone down or come back with the last "structure". */
  changes = [];
  counters = new Counters();
  hosts = [];
  places = new Map();
  seer = null;
  apps = [];
  intents = [];
  /** The emulated network; null in a real one. */
  wan = null;
  wanUrl = undefined;
  answerMillis = null;
  lost = false;
  #failures = 0;
  #replicas = [];
  #said = new Map();
  #structureText = "";
  #structureReads = 0;
  #structureShown = 0;
  #due = null;

  start() {
    this.#again(1000, () => this.#readCluster());
    this.#again(1500, () => this.#readMembers());
    this.#again(2000, () => this.#readAlarms());
    this.#again(STRUCTURE_MILLIS, () => this.#readStructure());
    this.#again(2000, () => this.#readCounters());
    this.#again(1000, () => this.#readSeer());
    this.#again(2000, () => this.readApps());
    this.#again(2000, () => this.#readIntents());
    this.#again(2000, () => this.#readWan());
    this.#followEvents();
    addEventListener("pageshow", event => event.persisted && this.#followEvents());
  }

  async #followEvents() {
    // A page that the browser keeps for its back button would hold one of the six connections to the replica.
    const hidden = new AbortController();
    addEventListener("pagehide", () => hidden.abort(), { signal: hidden.signal });
    const failure = await follow(`events?types=${EVENTS.join(",")}`, hidden.signal,
      type => (type === "leadership-changed" ? this.readCluster() : this.#readStructureSoon())).catch(caught => caught);
    if (!hidden.signal.aborted) {
      hidden.abort();
      this.readCluster();
      setTimeout(() => this.#followEvents(), failure instanceof Refusal ? 5000 : 1000);
    }
  }

  /** Runs a task periodically until it returns false; errors do not stop it. */
  async #again(periodMillis, task) {
    try {
      if ((await task()) === false) return;
    } catch (failure) {
      console.debug(failure);
    }
    setTimeout(() => this.#again(periodMillis, task), periodMillis);
  }

  #tell(type) {
    this.dispatchEvent(new Event(type));
  }

  async readCluster() {
    await this.#readCluster().catch(failure => console.debug(failure));
  }

  async #readCluster() {
    const start = performance.now();
    try {
      const cluster = await read("cluster", 2500);
      this.answerMillis = performance.now() - start;
      this.self = cluster.replica;
      this.ready = cluster.ready;
      this.wanUrl = cluster.wanUrl;
      this.partitions = cluster.partitions;
      this.#replicas = cluster.replicas;
      this.#joinMembers();
      this.#answered();
      this.#tell("cluster");
    } catch (failure) {
      this.answerMillis = null;
      if (failure instanceof Refusal) {
        this.#answered();
      } else if (++this.#failures === LOST_AFTER_FAILURES) {
        this.lost = true;
        this.#tell("lost");
      }
      throw failure;
    }
  }

  /** Reads the health of all replicas, which takes a second if one does not answer; keeps its last known URL. */
  async #readMembers() {
    const { members } = await read("members");
    members.forEach(member => this.#said.set(member.id, { ...member, url: member.url ?? this.#said.get(member.id)?.url }));
    this.#joinMembers();
    if (this.self !== "") this.#tell("members");
  }

  async #readAlarms() {
    this.alarms = (await read("alarms")).alarms;
    this.#tell("alarms");
  }

  #joinMembers() {
    this.members = this.#replicas.map(({ id, leads, drained }) => ({ ...(this.#said.get(id) ?? NOT_HEARD_OF), id, leads, drained }));
  }

  #answered() {
    this.#failures = 0;
    if (this.lost) {
      this.lost = false;
      this.#tell("found");
    }
  }

  /** Reads the structure once for a burst of events; the larger it is, the later. */
  #readStructureSoon() {
    this.#due ??= setTimeout(() => {
      this.#due = null;
      this.#readStructure().catch(failure => console.debug(failure));
    }, Math.min(400, 50 + this.switches.size));
  }

  async #readStructure() {
    const number = ++this.#structureReads;
    const texts = await Promise.all(["topology", "ports", "configuration"].map(path => readText(path)));
    if (number < this.#structureShown) return; // overtaken by a later read
    this.#structureShown = number;
    const text = [...texts, this.wan?.topology, lostLinks(this.lostLinks, this).length].join();
    if (text !== this.#structureText) {
      this.#structureText = text;
      this.#takeStructure(...texts.map(each => JSON.parse(each)));
    }
  }

  #takeStructure({ switches, links, hosts }, { ports }, { configuration }) {
    const before = { links: this.links, lostLinks: this.lostLinks, ports: this.ports };
    this.places = readPlaces(configuration, this.wan);
    this.ports = new Map(ports.map(port => [point(port), port]));
    this.switches = new Map(switches.map(sw =>
      [sw.id, { ...sw, name: this.places.get(sw.id)?.name ?? plainName(sw.id) }]));
    // A lagging replica may know a link before the switch at its other end.
    this.links = merged(links.filter(({ from, to }) => this.switches.has(from.dpid) && this.switches.has(to.dpid)));
    this.hosts = hosts;
    this.lostLinks = lostLinks([...before.links, ...before.lostLinks], this);
    this.changes = changes(before, this);
    this.#tell("structure");
  }

  /** Asks all switches: not while nobody looks, and less often if they are many. */
  async #readCounters() {
    if (document.hidden) return;
    this.counters.take(await read("counters", 8000));
    this.#tell("counters");
    await new Promise(resolve => setTimeout(resolve, 8 * this.switches.size));
  }

  async #readSeer() {
    this.seer = await read("seer");
    this.#tell("seer");
  }

  async readApps() {
    this.apps = (await read("apps", 8000)).apps;
    this.#tell("apps");
  }

  /** Reads the intents after a change; the next periodic read shows changes that the replica has not applied yet. */
  async readIntents() {
    await this.#readIntents().catch(failure => console.debug(failure));
  }

  async #readIntents() {
    this.intents = (await read("intents")).intents;
    this.#tell("intents");
  }

  /** Reads the emulated network after a change. */
  async readWan() {
    await this.#readWan().catch(failure => console.debug(failure));
  }

  /** Reads the emulated network; returns false, which ends the periodic reads, if there is none. */
  async #readWan() {
    if (this.self === "") await this.readCluster();
    if (!this.wanUrl) return this.self === "";
    const before = this.wan;
    this.wan = await askEmulator(this.wanUrl, "GET", "");
    if (before?.topology !== this.wan.topology) this.#readStructureSoon(); // for its sites
    this.#tell("wan");
    return true;
  }

  /** Returns the replica that leads a switch; undefined if there is none. */
  leaderOf(sw) {
    const partition = this.partitions.find(each => each.id === sw.partition);
    return (partition ? partition.leader : sw.master) ?? undefined;
  }

  /** Returns the round-trip time between a switch and a replica in milliseconds, if SEER has measured it. */
  delayOf(dpid, replica) {
    return this.seer?.replicas.find(each => each.id === replica)?.switchRttMs[dpid] ?? undefined;
  }

  nameOf(dpid) {
    return this.switches.get(dpid)?.name ?? plainName(dpid);
  }

  hostName(host) {
    return host.name ?? host.addresses[0] ?? host.mac;
  }

  /** Returns the host with this name or address. */
  findHost(text) {
    return this.hosts.find(host => [host.name, host.mac, ...host.addresses].includes(text.toLowerCase()));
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
    return `${this.nameOf(link.a.dpid)} port ${link.a.port} to ${this.nameOf(link.b.dpid)} port ${link.b.port}`;
  }
}
