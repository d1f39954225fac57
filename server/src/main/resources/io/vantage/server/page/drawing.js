// Draws the scene. Does not handle input.

import { LEVELS } from "./counters.js";
import { along } from "./label-space.js";
import { arrange, selectedChannels } from "./scene.js";
import { drawSymbols, addShape } from "./switch-symbols.js";

const PART = 16;
const MANY_LINKS = 300;
const MAX_CACHED_WIDTHS = 10000;
const DOWN_DASHES = [6, 4];
const widths = new Map();

/** Draws a frame. The view has toScreen, radius, spacing, width and height. The options say what is shown and selected. */
export function draw(context, scene, view, options, colours) {
  const labels = arrange(scene, view, options, (text, font) => widthOf(context, text, font));
  context.clearRect(0, 0, view.width, view.height);
  context.lineJoin = "round";
  context.textAlign = "center";
  context.textBaseline = "middle";
  drawOutlines(context, view, options, colours);
  drawChannels(context, scene, options);
  drawLinks(context, scene, view, options, colours);
  drawHostDots(context, scene, view, options, colours);
  drawSwitches(context, scene, view, options, colours);
  scene.replicas.forEach(replica => drawReplica(context, replica, options, colours));
  labels.forEach(label => (label.kind === "end" ? drawCross(context, label.at, label.size[0] / 2, colours) : drawLabel(context, label, options, colours)));
}

/** Returns the width of a text. The result is cached, because measuring is slower than drawing. */
function widthOf(context, text, font) {
  if (widths.size > MAX_CACHED_WIDTHS) widths.clear();
  if (!widths.has(font + text)) {
    context.font = font;
    widths.set(font + text, context.measureText(text).width);
  }
  return widths.get(font + text);
}

/** Draws coasts and borders, by transforming the context instead of each of their points. */
function drawOutlines(context, view, { outlines }, colours) {
  if (outlines.length === 0) return;
  const [left, top] = view.toPlane(0, 0);
  const [right, bottom] = view.toPlane(view.width, view.height);
  context.save();
  context.translate(...view.toScreen(0, 0));
  context.scale(view.scale, view.scale);
  context.strokeStyle = colours.outline;
  context.lineWidth = 1 / view.scale;
  outlines
    .filter(({ box }) => box.left < right && left < box.right && box.top < bottom && top < box.bottom)
    .forEach(({ path }) => context.stroke(path));
  context.restore();
}

/**
 * Draws lines, each given as [from, to]. They are drawn in chunks, because one long path is slower than many short
 * ones.
 */
function stroke(context, lines, colour, width, { dashes = [], alpha = 1 } = {}) {
  context.save();
  Object.assign(context, { strokeStyle: colour, lineWidth: width, globalAlpha: alpha });
  context.setLineDash(dashes);
  for (let at = 0; at < lines.length; at += PART) {
    context.beginPath();
    for (const [from, to] of lines.slice(at, at + PART)) {
      context.moveTo(...from);
      context.lineTo(...to);
    }
    context.stroke();
  }
  context.restore();
}

/** Returns whether a line may cross the visible area. */
function touches([[ax, ay], [bx, by]], { width, height }) {
  return Math.max(ax, bx) > 0 && Math.min(ax, bx) < width && Math.max(ay, by) > 0 && Math.min(ay, by) < height;
}

/**
 * Draws the links of switches and hosts. If there are many, idle links are one pixel wide, which draws ten times
 * faster.
 */
function drawLinks(context, { edges, hosts }, view, { selected, route }, colours) {
  const ends = thing => (thing.kind === "host" ? [thing.node.at, thing.at] : [thing.a.at, thing.b.at]);
  const all = [...edges, ...hosts.filter(host => host.at)].filter(thing => touches(ends(thing), view));
  const lines = test => all.filter(test).map(ends);
  const scale = Math.min(1, view.radius / 11);
  all.filter(({ kind, id }) => kind === "link" && id === selected?.id)
    .forEach(edge => stroke(context, [ends(edge)], colours.accent, scale * (edge.load.level.width + 9), { alpha: 0.5 }));
  const hasRoute = route.switches.length > 0; // the load is de-emphasized in this case
  for (const level of LEVELS) {
    const width = level.from > 0 ? Math.max(1.5, scale * level.width) : all.length > MANY_LINKS ? 1 : level.width;
    const alpha = hasRoute && level.from > 0 ? 0.4 : 1;
    stroke(context, lines(thing => thing.load.level === level && !thing.isDown), colours[level.colour], width, { alpha });
  }
  stroke(context, lines(({ id }) => route.links.has(id) || route.hosts.includes(id)), colours.path, Math.max(3, 6 * scale));
  stroke(context, lines(thing => thing.isDown), colours.bad, 2, { dashes: DOWN_DASHES });
  for (const edge of all.filter(thing => thing.kind === "link")) {
    if (edge.isDown) drawCross(context, along(...ends(edge), 0.5), 8 * scale, colours);
    else if (edge.load.rate > 0 && !hasRoute) drawArrow(context, edge, scale, colours);
  }
}

/** Shows the busier direction of a link that is long enough. */
function drawArrow(context, { a, b, load }, scale, colours) {
  const [from, to] = load.isBack ? [b.at, a.at] : [a.at, b.at];
  if (Math.hypot(to[0] - from[0], to[1] - from[1]) < 50 * scale) return;
  const size = scale * (load.level.width / 2 + 4.5);
  context.save();
  context.translate(...along(from, to, 0.5));
  context.rotate(Math.atan2(to[1] - from[1], to[0] - from[0]));
  context.beginPath();
  [[-1.1, -1], [1.4, 0], [-1.1, 1], [-0.5, 0]].forEach(([x, y]) => context.lineTo(size * x, size * y));
  context.closePath();
  paint(context, colours[load.level.colour], colours.background, 1.2);
  context.restore();
}

function drawCross(context, [x, y], radius, colours) {
  context.beginPath();
  context.arc(x, y, radius, 0, 2 * Math.PI);
  paint(context, colours.bad, colours.background, 1.5);
  const arm = 0.4 * radius;
  stroke(context, [1, -1].map(sign => [[x - arm, y - sign * arm], [x + arm, y + sign * arm]]), colours.background, radius / 4);
}

/** Fills the context's path and draws its edge. */
function paint(context, fill, edge, width) {
  Object.assign(context, { fillStyle: fill, strokeStyle: edge, lineWidth: width });
  context.fill();
  context.stroke();
}

/**
 * Draws the control channels of the selection. Without a selection or a route, draws the channel from each switch to
 * its leader.
 */
function drawChannels(context, scene, { selected, channels, route }) {
  const isChosen = selected?.kind === "switch" || selected?.kind === "replica";
  const led = replica => scene.nodes.filter(node => channels && route.switches.length === 0 && node.leader === replica.id);
  for (const replica of scene.replicas) {
    const lines = (isChosen ? selectedChannels(scene, replica, selected) : led(replica)).map(node => [node.at, replica.at]);
    stroke(context, lines, replica.style.colour, isChosen ? 2 : 1.2, { dashes: [2, 5], alpha: isChosen ? 1 : 0.4 });
  }
}

function drawHostDots(context, { hosts }, view, { selected }, colours) {
  const size = Math.max(2, view.radius * 0.25);
  for (const { id, at, isDown } of hosts.filter(host => host.isDot && host.at)) {
    context.fillStyle = isDown ? colours.bad : colours.host;
    context.fillRect(at[0] - size, at[1] - size, 2 * size, 2 * size);
    if (id === selected?.id) ring(context, at, size + 5, colours.accent);
  }
}

function ring(context, [x, y], radius, colour) {
  context.beginPath();
  context.arc(x, y, radius, 0, 2 * Math.PI);
  Object.assign(context, { strokeStyle: colour, lineWidth: 3 });
  context.stroke();
}

function drawSwitches(context, { nodes, byId }, view, { selected, route }, colours) {
  const groups = new Map();
  nodes.filter(({ at: [x, y] }) => touches([[x - 20, y - 20], [x + 20, y + 20]], view))
    .forEach(node => groups.has(node.style) ? groups.get(node.style).push(node) : groups.set(node.style, [node]));
  for (const [style, group] of groups) {
    for (const isConnected of [true, false]) {
      const points = group.filter(node => node.connected === isConnected).map(node => node.at);
      drawSymbols(context, points, style, isConnected, view.radius, colours);
    }
  }
  route.switches.forEach(id => byId.has(id) && ring(context, byId.get(id).at, view.radius * 1.2 + 1, colours.path));
  if (selected?.kind === "switch" && byId.has(selected.id)) {
    ring(context, byId.get(selected.id).at, view.radius * 1.2 + 2, colours.accent);
  }
}

function drawBox(context, [x, y], [width, height], fill, edge, edgeWidth) {
  context.beginPath();
  context.roundRect(x - width / 2, y - height / 2, width, height, height / 4);
  paint(context, fill, edge, edgeWidth);
}

function drawReplica(context, { id, at: [x, y], size, text, font, style, reachable }, { selected }, colours) {
  const isChosen = selected?.kind === "replica" && selected.id === id;
  context.setLineDash(reachable === false ? [4, 3] : []);
  drawBox(context, [x, y], size, colours.panel, isChosen ? colours.accent : style.colour, isChosen ? 4 : size[1] / 11);
  context.setLineDash([]);
  context.beginPath();
  addShape(context, style.shape, size[1] / 4.4, [x - size[0] / 2 + 0.55 * size[1], y]);
  context.fillStyle = style.colour;
  context.fill();
  Object.assign(context, { font, fillStyle: colours.text });
  context.fillText(text, x + 0.34 * size[1], y + 1);
}

function drawLabel(context, { kind, text, font, at, size, colour, host }, { selected, route }, colours) {
  let textColour = colours.text;
  context.font = font;
  if (kind === "host") {
    const mark = host.isDown ? colours.bad : host.id === selected?.id ? colours.accent : route.hosts.includes(host.id) && colours.path;
    const isTarget = host.id === route.target;
    drawBox(context, at, size, mark || colours.panel, isTarget ? colours.path : mark || colours.link, isTarget ? 2.5 : 1);
    textColour = mark ? colours.background : colours.soft;
  } else if (kind === "delay") {
    drawBox(context, at, size, colours.panel, colour, 1.5);
  } else {
    Object.assign(context, { strokeStyle: colours.background, lineWidth: 3.5 });
    context.strokeText(text, at[0], at[1] + 0.5);
    textColour = { load: colours.rate, latency: colours.soft }[kind] ?? textColour;
  }
  context.fillStyle = textColour;
  context.fillText(text, at[0], at[1] + 0.5);
}
