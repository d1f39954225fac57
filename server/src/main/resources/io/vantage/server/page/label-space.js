// Finds free space on the screen for labels. Points are [x, y] and sizes are [width, height], in pixels.

const CELL = 48;
const LINE_STEP = 6;
/** Directions in sixteenths of a turn, in order of preference: straight ahead, opposite, the sides, and then the rest. */
const TURNS = [0, 8, 4, 12, 2, 14, 6, 10, 1, 15, 7, 9, 3, 13, 5, 11];

/** Returns the point at a fraction of the distance between two points. */
export function along(from, to, share) {
  return [from[0] + share * (to[0] - from[0]), from[1] + share * (to[1] - from[1])];
}

/** Returns the point at a distance from one point, in the direction of another. */
export function toward(from, to, distance) {
  return along(from, to, distance / Math.hypot(to[0] - from[0], to[1] - from[1]));
}

/** Returns candidate centres for a box at a distance around a point. The first one is in the direction of the angle. */
export function around([x, y], distance, [width, height], angle) {
  return TURNS.map(turn => {
    const [dx, dy] = [Math.cos, Math.sin].map(part => part(angle + (turn * Math.PI) / 8));
    const side = part => Math.max(-1, Math.min(1, 4 * part)) / 2;
    return [x + distance * dx + width * side(dx), y + distance * dy + height * side(dy)];
  });
}

/** Returns the distance between a point and the nearest edge of a box. */
export function gapTo([x, y], centre, [width, height]) {
  return Math.hypot(Math.max(0, Math.abs(x - centre[0]) - width / 2), Math.max(0, Math.abs(y - centre[1]) - height / 2));
}

function box([x, y], [width, height]) {
  return [x - width / 2, y - height / 2, x + width / 2, y + height / 2];
}

/** Stores boxes in a grid, so that an overlap test checks only the nearby boxes. */
class Boxes {
  #cells = new Map();

  #cellsUnder([left, top, right, bottom]) {
    const cells = [];
    for (let x = Math.floor(left / CELL); x * CELL <= right; x++) {
      for (let y = Math.floor(top / CELL); y * CELL <= bottom; y++) {
        const key = 4096 * x + y;
        if (!this.#cells.has(key)) this.#cells.set(key, []);
        cells.push(this.#cells.get(key));
      }
    }
    return cells;
  }

  add(one) {
    this.#cellsUnder(one).forEach(cell => cell.push(one));
  }

  overlapping(one) {
    return this.#cellsUnder(one).flatMap(cell => cell.filter(other =>
      one[0] < other[2] && other[0] < one[2] && one[1] < other[3] && other[1] < one[3]));
  }
}

/** Tracks which parts of the screen are occupied in one frame. */
export class LabelSpace {
  #taken = new Boxes();
  #lines = new Boxes();
  #view;

  constructor(view) {
    this.#view = view;
  }

  /** Returns whether a point is on the screen, or nearly. */
  shows([x, y]) {
    return x > -20 && y > -20 && x < this.#view.width + 20 && y < this.#view.height + 20;
  }

  isFree(centre, size) {
    return this.#taken.overlapping(box(centre, size)).length === 0;
  }

  take(centre, size) {
    this.#taken.add(box(centre, size));
  }

  /** Marks a line that labels should cover as little as possible. */
  avoidLine(from, to, width) {
    const steps = Math.min(300, Math.hypot(to[0] - from[0], to[1] - from[1]) / LINE_STEP);
    for (let step = 1; step < steps; step++) {
      const point = along(from, to, step / steps);
      if (this.shows(point)) this.#lines.add(box(point, [width, width]));
    }
  }

  /**
   * Reserves a box at one of these centres. The box must be free and on the screen. The first centre that covers the
   * fewest lines wins. Returns undefined if there is none.
   */
  place(size, centres) {
    let [best, least] = [undefined, Infinity];
    for (const centre of centres) {
      const one = box(centre, size);
      const isInside = one[0] >= 0 && one[1] >= 0 && one[2] <= this.#view.width && one[3] <= this.#view.height;
      if (least > 0 && isInside && this.isFree(centre, size)) {
        const covered = this.#lines.overlapping(one).reduce((sum, [left, , right]) => sum + right - left, 0);
        if (covered < least) [best, least] = [centre, covered];
      }
    }
    if (best) this.take(best, [size[0] + 2, size[1] + 2]);
    return best;
  }
}
