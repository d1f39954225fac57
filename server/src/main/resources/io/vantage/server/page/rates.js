// Shows the rates of the last two minutes, each as a number with a curve.

import { byId, element, svg } from "./dom.js";

const POINTS = 120;
const WIDTH = 160;
const HEIGHT = 34;

const SERIES = [
  { id: "commits", title: "Commits", unit: "/s", missing: "unknown" },
  { id: "packets", title: "Packet-ins", unit: "/s", missing: "not measured", bySeer: true },
];

/** Formats a number with about three digits. */
function short(value) {
  return value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2);
}

export class Rates {
  #network;
  #values = new Map(SERIES.map(({ id }) => [id, []]));
  #applied = null;

  constructor(network) {
    this.#network = network;
    byId("rates").replaceChildren(...SERIES.map(({ id, title }) => element("div", { class: "rate" },
      element("dt", {}, title),
      element("dd", {}, element("span", { id: `rate-${id}` }, "–"),
        svg("svg", { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: "none", "aria-hidden": "true" },
          svg("polyline", { id: `curve-${id}` }))))));
    network.addEventListener("cluster", () => this.#take());
  }

  #take() {
    const now = performance.now();
    const total = this.#network.partitions.reduce((sum, partition) => sum + partition.appliedIndex, 0);
    const before = this.#applied;
    this.#applied = { now, total };
    // Leadership events cause two reads in quick succession, too close to compute a rate.
    if (before && now - before.now < 400) {
      this.#applied = before;
      return;
    }
    const measured = this.#network.seer?.strategy !== "off" ? this.#network.seer : null;
    const packets = measured?.replicas.filter(replica => !replica.silent).flatMap(replica => Object.values(replica.packetInsPerSecond));
    this.#add("commits", before && Math.max(0, (1000 * (total - before.total)) / (now - before.now)));
    this.#add("packets", packets ? packets.reduce((sum, each) => sum + (each ?? 0), 0) : null);
  }

  #add(id, value) {
    const values = this.#values.get(id);
    values.push(value);
    if (values.length > POINTS) values.shift();
    const { unit, missing, bySeer } = SERIES.find(series => series.id === id);
    const none = bySeer && this.#network.seer?.strategy === "off" ? "SEER is off" : missing;
    byId(`rate-${id}`).textContent = value == null ? none : `${short(value)} ${unit}`;
    const most = Math.max(...values.map(each => each ?? 0), 1e-9);
    const start = POINTS - values.length;
    byId(`curve-${id}`).setAttribute("points", values
      .map((each, i) => [((start + i) / (POINTS - 1)) * WIDTH, HEIGHT - 2 - ((each ?? 0) / most) * (HEIGHT - 6)].map(at => at.toFixed(1)).join(","))
      .join(" "));
  }
}
