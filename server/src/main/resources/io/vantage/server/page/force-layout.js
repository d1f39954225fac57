// Lays out any graph with d3-force. The same graph always gets the same layout.
//
// The simulation starts from positions that reflect the hop counts between nodes (Pivot MDS, by Brandes and Pich).
// From D3's own starting positions, it needs five times as many steps and still leaves rings and grids tangled.

const MAX_PIVOTS = 24;
const POWER_STEPS = 60;
/** The link length for which D3's default forces are tuned. */
const LINK_LENGTH = 30;
/** A larger graph gets fewer steps of the simulation, so that 2,000 switches take about a second. */
const MAX_SMALL_GRAPH_NODES = 100;
const SMALL_GRAPH_STEPS = 300;
const LARGE_GRAPH_STEPS = 60;
/** The share of their strength that the forces have left in the last step. */
const FINAL_ALPHA = 0.01;
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));

function hopsFrom(start, neighbours) {
  const hops = new Array(neighbours.length).fill(Infinity);
  hops[start] = 0;
  const queue = [start];
  for (let head = 0; head < queue.length; head++) {
    for (const next of neighbours[queue[head]]) {
      if (hops[next] === Infinity) {
        hops[next] = hops[queue[head]] + 1;
        queue.push(next);
      }
    }
  }
  return hops;
}

/** Returns the hop counts from pivots that are far apart. Unreachable nodes count as far away. */
function pivotHops(neighbours) {
  const size = neighbours.length;
  const nearest = new Array(size).fill(Infinity);
  const all = [];
  let pivot = 0;
  while (all.length < Math.min(size, MAX_PIVOTS)) {
    const hops = hopsFrom(pivot, neighbours);
    const far = 2 + Math.max(...hops.filter(Number.isFinite));
    all.push(hops.map(each => Math.min(each, far)));
    hops.forEach((each, node) => { nearest[node] = Math.min(nearest[node], each); });
    pivot = nearest.indexOf(Math.max(...nearest));
  }
  return all;
}

/** Returns the squared hop counts, centred by rows and columns. */
function centred(hops) {
  const square = hops.map(row => row.map(each => each * each));
  const mean = list => list.reduce((sum, each) => sum + each, 0) / list.length;
  const ofPivots = square.map(mean);
  const ofNodes = square[0].map((_, node) => mean(square.map(row => row[node])));
  const whole = mean(ofPivots);
  return square.map((row, pivot) => row.map((each, node) => (each - ofPivots[pivot] - ofNodes[node] + whole) / -2));
}

/** Returns the principal directions of the matrix. */
function directions(rows, wanted) {
  const product = rows.map(a => rows.map(b => a.reduce((sum, each, i) => sum + each * b[i], 0)));
  const found = [];
  while (found.length < wanted) {
    let vector = rows.map((_, i) => 1 + Math.sin(i + 1 + found.length));
    for (let step = 0; step < POWER_STEPS; step++) {
      for (const other of found) {
        const along = vector.reduce((sum, each, i) => sum + each * other[i], 0);
        vector = vector.map((each, i) => each - along * other[i]);
      }
      vector = product.map(row => row.reduce((sum, each, i) => sum + each * vector[i], 0));
      const length = Math.hypot(...vector) || 1;
      vector = vector.map(each => each / length);
    }
    found.push(vector);
  }
  return found;
}

/** Scales to a mean link length of 1, and separates nodes that would overlap. */
function scaled(points, edges) {
  const lengths = edges.map(([a, b]) => Math.hypot(points[a][0] - points[b][0], points[a][1] - points[b][1]));
  const mean = lengths.reduce((sum, each) => sum + each, 0) / Math.max(1, lengths.length) || 1;
  return points.map(([x, y], i) => {
    const apart = 0.05 + 0.4 * Math.sqrt(i / points.length);
    return [x / mean + apart * Math.cos(i * GOLDEN_ANGLE), y / mean + apart * Math.sin(i * GOLDEN_ANGLE)];
  });
}

/** Returns the points after a simulation in which nodes repel each other and links act as springs. */
function simulateForces(points, edges) {
  const { forceLink, forceManyBody, forceSimulation } = globalThis.d3;
  const nodes = points.map(([x, y]) => ({ x: x * LINK_LENGTH, y: y * LINK_LENGTH }));
  const steps = nodes.length <= MAX_SMALL_GRAPH_NODES ? SMALL_GRAPH_STEPS : LARGE_GRAPH_STEPS;
  forceSimulation(nodes)
    .stop()
    .alphaDecay(1 - FINAL_ALPHA ** (1 / steps))
    .force("links", forceLink(edges.map(([source, target]) => ({ source, target }))).distance(LINK_LENGTH))
    .force("repulsion", forceManyBody())
    .tick(steps);
  return nodes.map(({ x, y }) => [x / LINK_LENGTH, y / LINK_LENGTH]);
}

/** Turns the points so that their longest axis is horizontal, because screens are wide. The first one is on the left. */
function horizontal(points) {
  const sum = term => points.reduce((total, point) => total + term(point), 0);
  const [centreX, centreY] = [0, 1].map(axis => sum(point => point[axis]) / points.length);
  const angle = Math.atan2(
    sum(([x, y]) => 2 * (x - centreX) * (y - centreY)),
    sum(([x, y]) => (x - centreX) ** 2 - (y - centreY) ** 2),
  ) / 2;
  const turn = ([x, y]) => [x * Math.cos(angle) + y * Math.sin(angle), y * Math.cos(angle) - x * Math.sin(angle)];
  const mirror = turn(points[0])[0] > turn([centreX, centreY])[0] ? -1 : 1;
  return points.map(turn).map(([x, y]) => [mirror * x, y]);
}

/** Returns a position for every node. Links are pairs of IDs. Self-links are ignored. */
export function forceLayout(ids, links) {
  if (ids.length < 3) {
    return new Map(ids.map((id, i) => [id, [i, 0]]));
  }
  const number = new Map(ids.map((id, i) => [id, i]));
  const edges = links
    .map(([a, b]) => [number.get(a), number.get(b)])
    .filter(([a, b]) => a !== undefined && b !== undefined && a !== b);
  const neighbours = ids.map(() => []);
  edges.forEach(([a, b]) => {
    neighbours[a].push(b);
    neighbours[b].push(a);
  });
  const rows = centred(pivotHops(neighbours));
  const axes = directions(rows, 2);
  const raw = ids.map((_, node) => axes.map(axis => axis.reduce((sum, each, i) => sum + each * rows[i][node], 0)));
  const points = horizontal(simulateForces(scaled(raw, edges), edges));
  return new Map(ids.map((id, i) => [id, points[i]]));
}
