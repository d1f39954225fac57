// Generates the outlines for the map in the web UI: coasts, and the borders of countries and US states.
// In an empty folder: npm install world-atlas@2 us-atlas@3, then: node .../scripts/outlines.mjs > outlines.json
// Prints lists of longitude and latitude, each as the difference to the one before, in steps of 1/20 degree.

import { readFileSync } from "node:fs";

const STEPS = 20;
const TOLERANCE = 0.1;
const MIN_SIZE = 0.6;

function topology(name) {
  return JSON.parse(readFileSync(`node_modules/${name}.json`, "utf8"));
}

/** Lines of a TopoJSON file as points; what countries have in common is there once. */
function lines({ arcs, transform: { scale, translate } }) {
  return arcs.map(arc => {
    const at = [0, 0];
    return arc.map(step => [0, 1].map(axis => (at[axis] += step[axis]) * scale[axis] + translate[axis]));
  });
}

/** Numbers of the lines that two things of a collection share. */
function shared({ geometries }) {
  const owners = new Map();
  geometries.forEach((geometry, owner) => (geometry.arcs ?? []).flat(Infinity).forEach(arc => {
    const number = arc < 0 ? ~arc : arc;
    owners.set(number, (owners.get(number) ?? new Set()).add(owner));
  }));
  return new Set([...owners].filter(([, all]) => all.size > 1).map(([number]) => number));
}

function distance([x, y], [ax, ay], [bx, by]) {
  const [dx, dy] = [bx - ax, by - ay];
  const along = Math.max(0, Math.min(1, ((x - ax) * dx + (y - ay) * dy) / (dx * dx + dy * dy || 1)));
  return Math.hypot(x - ax - along * dx, y - ay - along * dy);
}

/** Douglas and Peucker: leaves out what is nearer to the line than the tolerance. */
function thinned(points) {
  const [first, last] = [points[0], points.at(-1)];
  const far = points.map(point => distance(point, first, last));
  const most = far.indexOf(Math.max(...far));
  return far[most] <= TOLERANCE ? [first, last] : [...thinned(points.slice(0, most + 1)).slice(0, -1), ...thinned(points.slice(most))];
}

function isLarge(points) {
  const size = axis => Math.max(...points.map(point => point[axis])) - Math.min(...points.map(point => point[axis]));
  return points[0].some((value, axis) => value !== points.at(-1)[axis]) || Math.max(size(0), size(1)) >= MIN_SIZE;
}

function packed(points) {
  const at = [0, 0];
  return points.flatMap(point => point.map((value, axis) => {
    const step = Math.round(value * STEPS) - at[axis];
    at[axis] += step;
    return step;
  }));
}

const countries = lines(topology("world-atlas/countries-50m"));
const usa = topology("us-atlas/states-10m");
const inside = shared(usa.objects.states);
const states = lines(usa).filter((_, number) => inside.has(number));
const packedLines = [...countries, ...states].filter(isLarge).map(thinned).map(packed);
console.log(`[${packedLines.map(line => JSON.stringify(line)).join(",\n")}]`);
