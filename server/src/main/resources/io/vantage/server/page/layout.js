// Computes positions on the map, from geographic locations if they are known, and otherwise from the shape of the network.

import { forceLayout } from "./force-layout.js";
import { project } from "./geography.js";
import { layeredLayout } from "./layered-layout.js";
import { point } from "./topology-changes.js";

const STORAGE_KEY = "vantage.positions";
const MIN_SHARE_WITH_LOCATION = 0.8;

function mean(points) {
  return [0, 1].map(axis => points.reduce((sum, each) => sum + each[axis], 0) / points.length);
}

/** Returns the switches with a working port that has no link, because a host may be attached to such a port. */
function edgeSwitches({ links, ports, switches }) {
  const linked = new Set(links.flatMap(({ a, b }) => [point(a), point(b)]));
  const free = [...ports.values()].filter(port => port.up && Number.isInteger(port.port) && !linked.has(point(port)));
  return [...new Set(free.map(port => port.dpid))].filter(id => switches.has(id));
}

/** Positions of switches and replicas. They stay the same until the network changes. */
export class Layout {
  geographic = false;
  positions = new Map();
  box = { left: 0, top: 0, right: 1, bottom: 1 };
  #stored = read();

  /** Updates the positions for the current network. */
  update(network) {
    const ids = [...network.switches.keys()];
    const known = ids.filter(id => network.locations.has(id));
    this.geographic = ids.length > 0 && known.length >= MIN_SHARE_WITH_LOCATION * ids.length;
    this.positions = this.geographic ? geographicPositions(ids, network) : this.#graphPositions(ids, network);
    this.box = boundingBox([...this.positions.values()]);
    this.#putReplicas(network);
  }

  #graphPositions(ids, network) {
    const links = [...network.links, ...network.lostLinks].map(link => [link.a.dpid, link.b.dpid]);
    const names = links.map(ends => ends.join("-"));
    const before = new Set(this.#stored.links);
    const isNew = ids.some(id => !(id in this.#stored.at)) || names.some(name => !before.has(name));
    if (isNew) {
      const dragged = this.#stored.dragged.filter(id => network.switches.has(id));
      const at = Object.fromEntries(layeredLayout(ids, links, edgeSwitches(network)) ?? forceLayout(ids, links));
      dragged.forEach(id => { at[id] = this.#stored.at[id]; });
      this.#stored = { at, links: names, dragged };
      write(this.#stored);
    }
    return new Map(ids.map(id => [id, this.#stored.at[id]]));
  }

  /** Places replicas near their geographic location, or in a row above the network. A single replica is left out. */
  #putReplicas(network) {
    if (network.replicas.length === 1) return;
    const { left, top, right, bottom } = this.box;
    const above = top - 0.14 * Math.max(bottom - top, (right - left) / 2);
    network.replicas.forEach(({ id }, number) => {
      const location = network.locations.get(id);
      const inRow = left + ((right - left) * (number + 0.5)) / network.replicas.length;
      this.positions.set(id, this.geographic && location ? project(location) : [inRow, above]);
    });
    this.box = boundingBox([...this.positions.values()]);
  }

  /** Moves a switch permanently. This has no effect in a geographic layout. */
  drag(id, x, y) {
    if (!this.geographic && id in this.#stored.at) {
      this.#stored.at[id] = [x, y];
      if (!this.#stored.dragged.includes(id)) this.#stored.dragged.push(id);
      this.positions.set(id, [x, y]);
      write(this.#stored);
    }
  }

  /** Discards dragged positions and computes a new layout. */
  reset(network) {
    this.#stored = { at: {}, links: [], dragged: [] };
    this.update(network);
  }
}

/** Returns geographic positions. A switch without a location is placed between its neighbours. */
function geographicPositions(ids, network) {
  const at = new Map();
  ids.filter(id => network.locations.has(id)).forEach(id => at.set(id, project(network.locations.get(id))));
  const middle = mean([...at.values()]);
  ids.filter(id => !at.has(id)).forEach((id, number) => {
    const near = network.links
      .flatMap(({ a, b }) => (a.dpid === id ? [b.dpid] : b.dpid === id ? [a.dpid] : []))
      .filter(other => network.locations.has(other))
      .map(other => at.get(other));
    const [x, y] = near.length > 0 ? mean(near) : middle;
    at.set(id, [x + 0.6 * Math.cos(number), y + 0.6 * Math.sin(number)]);
  });
  return at;
}

function boundingBox(points) {
  const xs = points.map(each => each[0]);
  const ys = points.map(each => each[1]);
  return points.length === 0
    ? { left: 0, top: 0, right: 1, bottom: 1 }
    : { left: Math.min(...xs), top: Math.min(...ys), right: Math.max(...xs), bottom: Math.max(...ys) };
}

function read() {
  try {
    const stored = JSON.parse(localStorage.getItem(STORAGE_KEY));
    if (stored?.at && stored.links && stored.dragged) return stored;
  } catch (unreadable) {
    console.debug(unreadable);
  }
  return { at: {}, links: [], dragged: [] };
}

function write(stored) {
  try {
    localStorage.setItem(STORAGE_KEY, JSON.stringify(stored));
  } catch (full) {
    console.debug(full);
  }
}
