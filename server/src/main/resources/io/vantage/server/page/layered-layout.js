// Lays out trees and fat trees in layers, with the edge switches at the bottom.
//
// The library dagre is not used, because it tears pods apart and needs many seconds for a fat tree of 500 switches.

const WIDTH = 1000;
const LAYER_HEIGHT = 200;
const MAX_HEIGHT = 700;

/** Returns the number of links from each switch to the nearest of some switches. */
function distances(sources, neighbours) {
  const distance = new Map(sources.map(id => [id, 0]));
  for (const [id, hops] of distance) {
    neighbours.get(id).filter(next => !distance.has(next)).forEach(next => distance.set(next, hops + 1));
  }
  return distance;
}

/** Returns the height of each switch in a tree whose root is its centre, or null for another graph or a mere line. */
function treeHeights(ids, links, neighbours) {
  const farthest = from => [...distances([from], neighbours).keys()].at(-1);
  const end = farthest(ids[0]);
  const [fromOne, fromOther] = [end, farthest(end)].map(id => distances([id], neighbours));
  if (links.length !== ids.length - 1 || fromOne.size < ids.length || ids.every(id => neighbours.get(id).length < 3)) return null;
  const radius = id => Math.max(fromOne.get(id), fromOther.get(id));
  const root = ids.reduce((best, id) => (radius(id) < radius(best) ? id : best));
  return new Map([...distances([root], neighbours)].map(([id, depth]) => [id, radius(root) - depth]));
}

/**
 * Returns the position of each switch, or null if the network has no layers.
 *
 * @param links pairs of IDs
 * @param edgeSwitches the switches that have ports for hosts
 */
export function layeredLayout(ids, links, edgeSwitches) {
  if (links.length < 2) return null;
  const neighbours = new Map(ids.map(id => [id, []]));
  for (const [a, b] of links) {
    neighbours.get(a).push(b);
    neighbours.get(b).push(a);
  }
  const aboveHosts = distances(edgeSwitches, neighbours);
  const isLayered = aboveHosts.size === ids.length && links.every(([a, b]) => aboveHosts.get(a) !== aboveHosts.get(b));
  const height = isLayered ? aboveHosts : treeHeights(ids, links, neighbours);
  if (!height) return null;

  const layers = [];
  ids.forEach(id => (layers[height.get(id)] ??= []).push(id));
  const x = new Map();
  const place = (layer, reference) => {
    const mean = id => {
      const near = neighbours.get(id).filter(other => height.get(other) === reference);
      return near.length === 0 ? x.get(id) ?? 0 : near.reduce((sum, other) => sum + x.get(other), 0) / near.length;
    };
    const wanted = new Map(layer.map(id => [id, mean(id)]));
    layer.sort((a, b) => wanted.get(a) - wanted.get(b)).forEach((id, i) => x.set(id, (WIDTH * (i + 0.5)) / layer.length));
  };
  // Each switch goes near the mean of its neighbours below. A tree is then sorted by its parents, so that no links cross.
  layers.forEach((layer, level) => place(layer, level - 1));
  if (links.length < ids.length) [...layers.keys()].reverse().forEach(level => place(layers[level], level + 1));
  const step = Math.min(LAYER_HEIGHT, MAX_HEIGHT / layers.length);
  return new Map(ids.map(id => [id, [x.get(id), -step * height.get(id)]]));
}
