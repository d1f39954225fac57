// Computes what the map shows, and where on the screen. It does not draw.

import { bits, levelOf } from "./counters.js";
import { LabelSpace, along, around, gapTo, toward } from "./label-space.js";
import { UNKNOWN_STYLE } from "./replica-styles.js";

const FONTS = {
  replica: "700 13px system-ui, sans-serif",
  name: "600 12px system-ui, sans-serif",
  small: "600 10.5px system-ui, sans-serif",
};
const HOSTS_FROM_RADIUS = 4.5;
const NAMES_FROM_RADIUS = 6.5;
const FULL_RADIUS = 11;
/** Up to this many switches, the map also keeps switches apart and labels off links, which is slow. */
const FEW_SWITCHES = 150;

/** Creates the scene. Call this whenever the network has changed. */
export function makeScene(network, layout, styles) {
  const nodes = [...network.switches.values()].map(sw => {
    const leader = network.leaderOf(sw);
    const [x, y] = layout.positions.get(sw.id);
    return { id: sw.id, kind: "switch", x, y, leader, style: styles.get(leader) ?? UNKNOWN_STYLE, name: sw.name, title: sw.title, connected: sw.connected };
  });
  const byId = new Map(nodes.map(node => [node.id, node]));
  const edges = [...network.links, ...network.lostLinks].map(link =>
    ({ kind: "link", id: link.key, link, isDown: link.directions === 0, a: byId.get(link.a.dpid), b: byId.get(link.b.dpid) }));
  const replicas = network.replicas.filter(({ id }) => layout.positions.has(id)).map(replica => {
    const [x, y] = layout.positions.get(replica.id);
    return { id: replica.id, kind: "replica", x, y, style: styles.get(replica.id), reachable: replica.reachable };
  });
  const scene = { nodes, byId, edges, replicas, hosts: makeHosts(network, byId, edges) };
  setLoad(scene, network.counters);
  return scene;
}

/** Sets the load of each link to that of its busier direction. Returns whether the map must be redrawn. */
export function setLoad({ edges, hosts }, counters) {
  let isNew = false;
  const set = (item, there = 0, back = 0) => {
    const rate = item.isDown ? 0 : Math.max(there, back);
    const level = levelOf(rate);
    const load = level.from === 0 ? { level, rate: 0 } : { level, rate, text: bits(rate, 2), isBack: back > there };
    isNew ||= ["level", "text", "isBack"].some(key => load[key] !== item.load?.[key]);
    item.load = load;
  };
  edges.forEach(edge => set(edge, counters.between(edge.link.a, edge.link.b), counters.between(edge.link.b, edge.link.a)));
  hosts.forEach(host => set(host, counters.rate(host.port, "sent"), counters.rate(host.port, "received")));
  return isNew;
}

/** Creates the hosts, each on the side of its switch that has the fewest links. */
function makeHosts(network, byId, edges) {
  const away = new Map();
  for (const { a, b } of edges) {
    const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
    for (const [node, sign] of [[a, -1], [b, 1]]) {
      const sum = away.get(node.id) ?? [0, 0];
      away.set(node.id, [sum[0] + (sign * (b.x - a.x)) / length, sum[1] + (sign * (b.y - a.y)) / length]);
    }
  }
  const seen = new Map();
  return network.hosts.filter(host => byId.has(host.location.dpid)).map(host => {
    const port = host.location;
    const number = seen.get(port.dpid) ?? 0;
    seen.set(port.dpid, number + 1);
    const [dx, dy] = away.get(port.dpid) ?? [0, 1];
    const angle = Math.atan2(dy, dx) + Math.ceil(number / 2) * (number % 2 ? 0.6 : -0.6);
    const isDown = network.portAt(port)?.up === false;
    return { kind: "host", id: host.mac, name: network.hostName(host), node: byId.get(port.dpid), port, angle, isDown };
  });
}

/** Returns the switches whose control channel to a replica is part of the selection. */
export function selectedChannels(scene, replica, selected) {
  if (selected?.kind === "switch") {
    return scene.byId.has(selected.id) && replica.reachable ? [scene.byId.get(selected.id)] : [];
  }
  return selected?.kind === "replica" && selected.id === replica.id ? scene.nodes.filter(node => node.leader === replica.id) : [];
}

/**
 * Sets the point `at` of switches, replicas and shown hosts, and returns the labels: {kind, text, at, size}. No two
 * labels overlap. Important labels are placed first, and labels that do not fit are left out.
 *
 * @param widthOf returns the width of a text in a font
 */
export function arrange(scene, view, options, widthOf) {
  const space = new LabelSpace(view);
  const labels = [];
  const label = (kind, text, [font, padding, height], centres, more = {}) => {
    const size = [widthOf(text, font) + padding, height];
    const at = space.place(size, centres(size));
    if (at) labels.push({ kind, text, font, at, size, ...more });
    return at;
  };
  const visible = placeSwitches(scene, view, space);
  const end = scene.byId.get(options.route.fault?.dpid);
  if (end) {
    const side = Math.max(14, 1.7 * view.radius);
    labels.push({ kind: "end", at: [end.at[0] + view.radius, end.at[1] - view.radius], size: [side, side] });
    space.take(labels[0].at, labels[0].size);
  }
  placeReplicas(scene, view, space, widthOf);
  labelDelays(scene, view, options, label);
  const hasNames = options.names && view.radius >= NAMES_FROM_RADIUS;
  const [first, rest] = [true, false].map(wanted => items => items.filter(item => isImportant(item, options) === wanted));
  placeHosts(first(scene.hosts), view, options, space, hasNames && label);
  if (hasNames) labelSwitches([...first(visible), ...rest(visible)], view, label);
  if (hasNames && options.route.switches.length === 0) labelLoad(scene, label);
  placeHosts(rest(scene.hosts), view, options, space, hasNames && view.radius >= FULL_RADIUS && label);
  return labels;
}

/** Returns whether a switch or host is selected, on the route, busy or down. */
function isImportant({ id, load, isDown }, { selected, route }) {
  const isBusy = load?.rate > 0 && route.switches.length === 0;
  return [selected?.id, route.target, ...route.switches, ...route.hosts].includes(id) || isBusy || isDown === true;
}

/** Returns the visible switches. */
function placeSwitches({ nodes, edges }, view, space) {
  nodes.forEach(node => { node.at = view.toScreen(node.x, node.y); });
  if (nodes.length <= FEW_SWITCHES) {
    separate(nodes.map(node => node.at), 2.5 * view.radius);
    edges.forEach(({ a, b, load }) => space.avoidLine(a.at, b.at, load.level.width));
  }
  const visible = nodes.filter(node => space.shows(node.at));
  visible.forEach(node => space.take(node.at, [2.2 * view.radius, 2.2 * view.radius]));
  return visible;
}

/** Pushes points apart that are closer than a distance, such as two sites in one city. */
function separate(points, distance) {
  for (let round = 0; round < 8; round++) {
    points.forEach((a, i) => points.slice(0, i).forEach(b => {
      const [dx, dy] = [a[0] - b[0] || 0.01 * Math.cos(i), a[1] - b[1] || 0.01 * Math.sin(i)];
      const push = (distance / Math.sqrt(dx * dx + dy * dy) - 1) / 2;
      if (push > 0) {
        [a[0], a[1], b[0], b[1]] = [a[0] + push * dx, a[1] + push * dy, b[0] - push * dx, b[1] - push * dy];
      }
    }));
  }
}

/** Places each replica next to the switch at its location, above the switch if possible. */
function placeReplicas({ replicas }, { toScreen, radius }, space, widthOf) {
  for (const replica of replicas) {
    replica.text = replica.reachable === false ? `${replica.id} ✕` : replica.id;
    replica.font = radius < FULL_RADIUS ? FONTS.small : FONTS.replica;
    const height = radius < FULL_RADIUS ? 18 : 26;
    replica.size = [widthOf(replica.text, replica.font) + 1.35 * height, height];
    const centres = [4, 16, 30].flatMap(gap => around(toScreen(replica.x, replica.y), 1.1 * radius + gap, replica.size, -Math.PI / 2));
    replica.at = space.place(replica.size, centres) ?? centres[0];
  }
}

/** Labels the control channels of the selection with their round-trip times, near the end that they do not share. */
function labelDelays(scene, { radius }, { selected, delayOf }, label) {
  for (const replica of scene.replicas) {
    for (const node of selectedChannels(scene, replica, selected)) {
      const delay = delayOf(node.id, replica.id);
      const [own, shared] = selected.kind === "switch" ? [replica.at, node.at] : [node.at, replica.at];
      const length = Math.hypot(own[0] - shared[0], own[1] - shared[1]);
      const onLine = () => [45, 60, 75, 95, 120, 150].filter(away => away < length / 2).map(away => toward(own, shared, away));
      const rings = [4, 16, 28, 44].map(gap => size => around(own, radius + gap, size, Math.PI / 2));
      if (delay !== undefined) {
        [onLine, ...rings].some(centres => label("delay", `${delay.toFixed(1)} ms`, [FONTS.small, 10, 17], centres, { colour: replica.style.colour }));
      }
    }
  }
}

/** Labels links with their load, and with a latency of at least 2 ms. The busiest come first. */
function labelLoad({ edges }, label) {
  const labelled = edges.filter(({ load, link }) => load.rate > 0 || link.latencyMillis >= 2);
  for (const { a, b, load, link } of labelled.sort((x, y) => y.load.rate - x.load.rate)) {
    const text = [load.text, link.latencyMillis >= 2 && `${Math.round(link.latencyMillis)} ms`].filter(Boolean).join(", ");
    const across = Math.atan2(b.at[1] - a.at[1], b.at[0] - a.at[0]) - Math.PI / 2;
    const beside = (share, size) => [0, Math.PI].map(turn =>
      around(along(a.at, b.at, share), load.level.width / 2 + 4, size, across + turn)[0]);
    if (Math.hypot(b.at[0] - a.at[0], b.at[1] - a.at[1]) > 85) {
      label(load.rate > 0 ? "load" : "latency", text, [FONTS.small, 4, 13], size => [0.5, 0.4, 0.6].flatMap(share => beside(share, size)));
    }
  }
}

/** Puts a name only where it is clearly nearer to its own switch than to any other. The site is added if it fits. */
function labelSwitches(nodes, { radius }, label) {
  const font = radius < FULL_RADIUS ? [FONTS.small, 3, 12] : [FONTS.name, 4, 14];
  const gap = 1.1 * radius + 3;
  for (const node of nodes) {
    const near = nodes.length > FEW_SWITCHES ? [] : nodes.filter(other => other !== node && gapTo(other.at, node.at, [300, 120]) === 0);
    const isClear = (centre, size) => near.every(other => gapTo(other.at, centre, size) > 1.3 * gap + 2);
    const centres = size => [gap, 1.3 * gap]
      .flatMap(distance => around(node.at, distance, size, Math.PI / 2)).filter(centre => isClear(centre, size));
    [...new Set([node.title, node.name])].some(text => label("name", text, font, centres));
  }
}

/** Shows each host as its name, or as a dot if there is no space for the name. */
function placeHosts(hosts, { radius, spacing }, options, space, label) {
  const near = 1.1 * radius + Math.max(5, Math.min(22, 0.07 * spacing));
  for (const host of hosts) {
    const isShown = options.hosts && radius >= HOSTS_FROM_RADIUS && space.shows(host.node.at);
    const crossesNothing = centre => space.isFree(toward(host.node.at, centre, 1.56 * radius + 2), [2, 2]);
    const centres = size => [near, near + 10].flatMap(distance => around(host.node.at, distance, size, host.angle)).filter(crossesNothing);
    host.at = isShown && label && label("host", host.name, [FONTS.small, 8, 14], centres, { host });
    if (host.at) space.avoidLine(host.node.at, host.at, 4);
    host.isDot = isShown && !host.at;
    if (host.isDot) {
      const dots = around(host.node.at, 1.1 * radius + 3, [6, 6], host.angle);
      host.at = radius < NAMES_FROM_RADIUS ? dots[0] : space.place([6, 6], dots);
    }
  }
}
