// The map: a movable view of the scene, with mouse, touch and keyboard input.
// Drawn only when something has changed, at most once per frame.

import { LEVELS } from "./counters.js";
import { count } from "./dom.js";
import { draw } from "./drawing.js";
import { makeScene, setLoad } from "./scene.js";

const MARGIN = 64;
const MAX_RADIUS = 11;
const CLICK_PIXELS = 4;
const MANY_SWITCHES = 300;
const IDLE_MILLIS = 150;
const ARROWS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };
const ZOOMS = { "+": 1.25, "=": 1.25, "-": 0.8 };
const COLOURS = ["background", "panel", "text", "soft", "bad", "rate", "host", "accent", "path", "outline", ...LEVELS.map(level => level.colour)];

/**
 * A route lists links by key, switches by ID and hosts by MAC address. `fault` is the port at which packets for
 * `target` are lost.
 */
export const NO_ROUTE = { links: new Set(), switches: [], hosts: [] };

function distanceToSegment(x, y, [ax, ay], [bx, by]) {
  const [dx, dy] = [bx - ax, by - ay];
  const along = Math.max(0, Math.min(1, ((x - ax) * dx + (y - ay) * dy) / (dx * dx + dy * dy || 1)));
  return Math.hypot(x - ax - along * dx, y - ay - along * dy);
}

export class NetworkMap {
  options = { outlines: [], selected: null, route: NO_ROUTE, hosts: true, names: true, channels: false, delayOf: () => undefined };
  #canvas;
  #context;
  #layout;
  #scene = { nodes: [], byId: new Map(), edges: [], replicas: [], hosts: [] };
  #view = { width: 1, height: 1, radius: 1, toScreen: (x, y) => [x, y] };
  #zoom = { factor: 1, x: 0, y: 0 };
  #colours = {};
  #isDue = false;
  #hasMoved = false;
  #idleTimer = null;
  #pointers = new Map();
  #dragState = null;
  #select;

  /** @param select receives the new selection: {kind, id}, or null */
  constructor(canvas, layout, select) {
    this.#canvas = canvas;
    this.#context = canvas.getContext("2d");
    this.#layout = layout;
    this.#select = select;
    this.recolour();
    new ResizeObserver(() => this.#resize()).observe(canvas);
    canvas.addEventListener("pointerdown", event => this.#press(event));
    canvas.addEventListener("pointermove", event => this.#move(event));
    canvas.addEventListener("pointerup", event => this.#release(event));
    canvas.addEventListener("pointercancel", event => this.#pointers.delete(event.pointerId));
    canvas.addEventListener("wheel", event => this.#wheel(event), { passive: false });
    canvas.addEventListener("keydown", event => this.#key(event));
    canvas.addEventListener("focus", () => this.invalidate());
  }

  /** Shows the current network. */
  show(network, styles) {
    this.#scene = makeScene(network, this.#layout, styles);
    const { nodes, hosts } = this.#scene;
    const down = network.lostLinks.length === 0 ? "" : ` and ${network.lostLinks.length} down`;
    this.#canvas.setAttribute("aria-label",
      `Map of the network: ${count(nodes.length, "switch", "switches")}, ${count(network.links.length, "link")}${down}, ` +
      `${count(hosts.length, "host")}. Arrow keys select a switch. Plus and minus zoom.`);
    this.#arrange();
  }

  showLoad(counters) {
    if (setLoad(this.#scene, counters)) this.invalidate();
  }

  /** Applies the colours of the theme. */
  recolour() {
    const style = getComputedStyle(document.documentElement);
    COLOURS.forEach(name => { this.#colours[name] = style.getPropertyValue(`--${name}`).trim(); });
    this.invalidate();
  }

  set(options) {
    Object.assign(this.options, options);
    this.invalidate();
  }

  invalidate() {
    if (!this.#isDue) {
      this.#isDue = true;
      requestAnimationFrame(() => {
        this.#isDue = false;
        this.#draw();
      });
    }
  }

  /** Omits details while a large map is moving, and draws them shortly after the movement stops. */
  #draw() {
    if (this.#hasMoved) {
      this.#hasMoved = false;
      clearTimeout(this.#idleTimer);
      this.#idleTimer = setTimeout(() => {
        this.#idleTimer = null;
        this.invalidate();
      }, IDLE_MILLIS);
    }
    const isCoarse = this.#idleTimer !== null && this.#scene.nodes.length > MANY_SWITCHES;
    const options = isCoarse ? { ...this.options, names: false, hosts: false } : this.options;
    draw(this.#context, this.#scene, this.#view, options, this.#colours);
  }

  #moved() {
    this.#hasMoved = true;
    this.#arrange();
  }

  #resize() {
    const ratio = window.devicePixelRatio || 1;
    const { clientWidth, clientHeight } = this.#canvas;
    this.#canvas.width = Math.round(clientWidth * ratio);
    this.#canvas.height = Math.round(clientHeight * ratio);
    this.#context.setTransform(ratio, 0, 0, ratio, 0, 0);
    Object.assign(this.#view, { width: clientWidth, height: clientHeight });
    this.#arrange();
  }

  /** Computes the transformation from the layout's plane to the screen. */
  #arrange() {
    const { left, top, right, bottom } = this.#layout.box;
    const { width, height } = this.#view;
    const margin = Math.min(MARGIN, width / 15);
    const fit = Math.min((width - 2 * margin) / (right - left || 1), (height - 2 * margin) / (bottom - top || 1));
    const scale = Math.max(1e-6, fit) * this.#zoom.factor;
    const [middleX, middleY] = [(left + right) / 2, (top + bottom) / 2];
    const [offsetX, offsetY] = [width / 2 + this.#zoom.x, height / 2 + this.#zoom.y + 8];
    const area = Math.min(width, fit * (right - left) + 2 * margin) * Math.min(height, fit * (bottom - top) + 2 * margin);
    const room = Math.sqrt(Math.max(0, area) / Math.max(1, this.#scene.nodes.length)) * this.#zoom.factor;
    this.#view.radius = Math.round(2 * Math.max(2.5, Math.min(MAX_RADIUS, room * 0.2, 3.5 + room * 0.07))) / 2;
    this.#view.spacing = room;
    this.#view.scale = scale;
    this.#view.toScreen = (x, y) => [(x - middleX) * scale + offsetX, (y - middleY) * scale + offsetY];
    this.#view.toPlane = (x, y) => [(x - offsetX) / scale + middleX, (y - offsetY) / scale + middleY];
    this.invalidate();
  }

  /** Zooms around a point on the screen, by default its centre. */
  zoom(factor, x = this.#view.width / 2, y = this.#view.height / 2 + 8) {
    const now = Math.max(0.4, Math.min(40, this.#zoom.factor * factor));
    const real = now / this.#zoom.factor;
    const [dx, dy] = [x - this.#view.width / 2, y - this.#view.height / 2 - 8];
    this.#zoom = { factor: now, x: dx - (dx - this.#zoom.x) * real, y: dy - (dy - this.#zoom.y) * real };
    this.#moved();
  }

  fit() {
    this.#zoom = { factor: 1, x: 0, y: 0 };
    this.#arrange();
  }

  /** Scrolls the selected switch into view. */
  reveal(id) {
    const node = this.#scene.byId.get(id);
    if (node) {
      const [x, y] = this.#view.toScreen(node.x, node.y);
      if (x < 0 || y < 0 || x > this.#view.width || y > this.#view.height) {
        this.#zoom.x += this.#view.width / 2 - x;
        this.#zoom.y += this.#view.height / 2 - y;
        this.#arrange();
      }
    }
  }

  /** Returns the object at a point on the screen. */
  #at(x, y) {
    const near = (things, reach) => things.filter(thing => thing.at)
      .map(thing => [thing, Math.hypot(thing.at[0] - x, thing.at[1] - y)])
      .filter(([, distance]) => distance <= reach)
      .sort((a, b) => a[1] - b[1])[0]?.[0];
    return near(this.#scene.nodes, this.#view.radius + 3)
      ?? near(this.#scene.hosts, 11)
      ?? near(this.#scene.replicas, 22)
      ?? this.#scene.edges.find(({ a, b }) => a.at && distanceToSegment(x, y, a.at, b.at) < 6);
  }

  #press(event) {
    this.#canvas.setPointerCapture(event.pointerId);
    this.#pointers.set(event.pointerId, [event.offsetX, event.offsetY]);
    const thing = this.#at(event.offsetX, event.offsetY);
    this.#dragState = { thing, x: event.offsetX, y: event.offsetY, moved: false };
  }

  #move(event) {
    const { offsetX: x, offsetY: y } = event;
    const before = this.#pointers.get(event.pointerId);
    if (!before) {
      this.#canvas.style.cursor = this.#at(x, y) ? "pointer" : "grab";
      return;
    }
    this.#pointers.set(event.pointerId, [x, y]);
    if (this.#pointers.size === 2) {
      this.#pinch(before, [x, y], event.pointerId);
      return;
    }
    this.#dragState.moved ||= Math.hypot(x - this.#dragState.x, y - this.#dragState.y) > CLICK_PIXELS;
    if (!this.#dragState.moved) return;
    if (this.#dragState.thing?.kind === "switch" && !this.#layout.geographic) {
      [this.#dragState.thing.x, this.#dragState.thing.y] = this.#view.toPlane(x, y);
      this.invalidate();
    } else {
      this.#zoom.x += x - before[0];
      this.#zoom.y += y - before[1];
      this.#moved();
    }
  }

  #pinch(before, now, id) {
    this.#dragState.moved = true;
    const [other] = [...this.#pointers].filter(([key]) => key !== id).map(([, point]) => point);
    const length = point => Math.hypot(point[0] - other[0], point[1] - other[1]) || 1;
    this.zoom(length(now) / length(before), (now[0] + other[0]) / 2, (now[1] + other[1]) / 2);
  }

  #release(event) {
    this.#pointers.delete(event.pointerId);
    if (!this.#dragState.moved) {
      const { thing } = this.#dragState;
      this.#select(thing ? { kind: thing.kind, id: thing.id } : null);
    } else if (this.#dragState.thing?.kind === "switch") {
      this.#layout.drag(this.#dragState.thing.id, this.#dragState.thing.x, this.#dragState.thing.y);
    }
  }

  #wheel(event) {
    event.preventDefault();
    this.zoom(Math.exp(-event.deltaY * 0.0015), event.offsetX, event.offsetY);
  }

  #key(event) {
    if (event.key in ARROWS) {
      this.#step(...ARROWS[event.key]);
    } else if (event.key in ZOOMS) {
      this.zoom(ZOOMS[event.key]);
    } else if (event.key === "0") {
      this.fit();
    } else if (event.key === "Escape") {
      this.#select(null);
    } else {
      return;
    }
    event.preventDefault();
  }

  /** Selects the next switch in a direction, preferring a near one straight ahead. */
  #step(dx, dy) {
    const { nodes, byId } = this.#scene;
    const from = byId.get(this.options.selected?.id);
    const cost = node => {
      const along = (node.x - from.x) * dx + (node.y - from.y) * dy;
      const aside = Math.abs((node.x - from.x) * dy - (node.y - from.y) * dx);
      return along > 0 && aside < 2 * along ? along + 2 * aside : Infinity;
    };
    const next = from
      ? nodes.map(node => [cost(node), node]).filter(([each]) => each < Infinity).sort((a, b) => a[0] - b[0])[0]?.[1]
      : nodes[0];
    if (next) {
      this.#select({ kind: "switch", id: next.id });
    }
  }
}
