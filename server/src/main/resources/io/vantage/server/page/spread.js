// Computes a graph layout, always the same one for the same graph.
// Uses hop counts to some pivots (Pivot MDS), then a short spring relaxation.

const MAX_PIVOTS = 24;
const POWER_STEPS = 60;
const RELAX_STEPS = 120;
const REPULSION_RANGE = 3;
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

/** Visits every pair of points that are closer than REPULSION_RANGE. */
function nearPairs(points, visit) {
  const cells = new Map();
  points.forEach(([x, y], i) => {
    const key = `${Math.floor(x / REPULSION_RANGE)},${Math.floor(y / REPULSION_RANGE)}`;
    cells.has(key) ? cells.get(key).push(i) : cells.set(key, [i]);
  });
  for (const [key, members] of cells) {
    const [column, row] = key.split(",").map(Number);
    for (const [right, down] of [[0, 0], [1, 0], [-1, 1], [0, 1], [1, 1]]) {
      const others = cells.get(`${column + right},${row + down}`) ?? [];
      for (const a of members) {
        for (const b of others) {
          if (right !== 0 || down !== 0 || a < b) visit(a, b);
        }
      }
    }
  }
}

function relax(points, edges) {
  for (let step = 0; step < RELAX_STEPS; step++) {
    const heat = 0.25 * (1 - step / RELAX_STEPS);
    const forces = points.map(() => [0, 0]);
    const push = (a, b, strength, dx, dy) => {
      forces[a][0] += strength * dx;
      forces[a][1] += strength * dy;
      forces[b][0] -= strength * dx;
      forces[b][1] -= strength * dy;
    };
    nearPairs(points, (a, b) => {
      const dx = points[a][0] - points[b][0];
      const dy = points[a][1] - points[b][1];
      const distance = Math.hypot(dx, dy) || 0.01;
      if (distance < REPULSION_RANGE) push(a, b, (0.5 * (1 - distance / REPULSION_RANGE)) / (distance * distance), dx, dy);
    });
    for (const [a, b] of edges) {
      const dx = points[b][0] - points[a][0];
      const dy = points[b][1] - points[a][1];
      const distance = Math.hypot(dx, dy) || 0.01;
      push(a, b, (0.5 * (distance - 1)) / distance, dx, dy);
    }
    points.forEach((point, i) => {
      const length = Math.hypot(...forces[i]) || 1;
      const move = Math.min(length, heat) / length;
      point[0] += forces[i][0] * move;
      point[1] += forces[i][1] * move;
    });
  }
}

/** Returns a position for every node. Links are pairs of IDs. Self-links are ignored. */
export function spread(ids, links) {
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
  const points = scaled(raw, edges);
  relax(points, edges);
  return new Map(ids.map((id, i) => [id, points[i]]));
}
