// Computes rates from the port counters, and maps them to the load levels that the map shows.

import { element, svg } from "./dom.js";

const UNITS = ["bit/s", "kbit/s", "Mbit/s", "Gbit/s", "Tbit/s"];
const LOSSES = ["receivedDropped", "sentDropped", "receivedErrors", "sentErrors"];

/**
 * The load levels, each with a minimum rate and a line width. They are not fractions of a link's speed, because virtual ports
 * report 10 Gbit/s regardless of their capacity. The first level is for idle links, which carry only discovery.
 */
export const LEVELS = [[0, 1.5], [1e4, 3], [1e6, 4.5], [1e7, 6.5], [1e8, 9], [1e9, 12]]
  .map(([from, width], number) => ({ from, width, colour: number === 0 ? "link" : `load-${number}` }));

export function levelOf(bitsPerSecond) {
  return LEVELS.findLast(level => bitsPerSecond >= level.from);
}

/** Formats a bit rate with its unit. */
export function bits(perSecond, digits = 3) {
  const rounded = Number(perSecond.toPrecision(digits));
  const step = Math.min(UNITS.length - 1, Math.floor(Math.log10(Math.max(1, rounded)) / 3));
  return `${Number((rounded / 1000 ** step).toPrecision(digits))} ${UNITS[step]}`;
}

/** Returns the items of the map's legend. */
export function loadLegend() {
  const item = (text, attributes) => element("li", {},
    svg("svg", { viewBox: "0 0 22 12", "aria-hidden": "true" }, svg("path", { d: "M0 6h22", ...attributes })), text);
  return [
    ...LEVELS.map(({ from, width, colour }) => item(from === 0 ? "idle" : `≥ ${bits(from)}`, { class: colour, "stroke-width": width })),
    item("down", { class: "down" }),
  ];
}

/** The latest two readings of all ports. A port is given as {dpid, port}. */
export class Counters {
  #now = { millis: 0, ports: new Map() };
  #before = this.#now;

  /** Adds a response of the API. */
  take({ time, counters }) {
    this.#before = this.#now;
    this.#now = { millis: Date.parse(time), ports: new Map(counters.map(each => [`${each.dpid}/${each.port}`, each])) };
  }

  /** Returns the bits per second that a port has "received" or "sent", or undefined if that is unknown. */
  rate({ dpid, port }, way) {
    const [now, before] = [this.#now, this.#before].map(reading => reading.ports.get(`${dpid}/${port}`)?.[`${way}Bytes`]);
    const rate = (8000 * (now - before)) / (this.#now.millis - this.#before.millis);
    return Number.isFinite(rate) && rate >= 0 ? rate : undefined;
  }

  /** Returns the bits per second from one end of a link to the other, using the counter of either port. */
  between(from, to) {
    return this.rate(from, "sent") ?? this.rate(to, "received");
  }

  /** Returns the received, sent and lost traffic of a port. */
  words(at) {
    const counted = this.#now.ports.get(`${at.dpid}/${at.port}`);
    const traffic = way => {
      const rate = this.rate(at, way);
      return `${(counted[`${way}Packets`] ?? 0).toLocaleString("en")} packets${rate === undefined ? "" : `, ${bits(rate)}`}`;
    };
    return counted
      ? [traffic("received"), traffic("sent"), LOSSES.reduce((sum, key) => sum + (counted[key] ?? 0), 0)]
      : ["unknown", "unknown", "unknown"];
  }
}
