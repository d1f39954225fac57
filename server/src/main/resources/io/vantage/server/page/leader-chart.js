// Shows the leaders over time, with the measured commit delays and the delays expected if no leader had moved.

import { ago, millis, svg } from "./dom.js";
import { UNKNOWN_STYLE } from "./replica-styles.js";

const LANE = 22;
const CURVE = 46;
const GAP = 14;
const LEFT = 34;
const WIDTH = 420;
const LETTER = 9;
const MAX_SPAN_MILLIS = 3600e3;
const MIN_SPAN_MILLIS = 60e3;

export class LeaderChart {
  #samples = new Map();
  #added = [];

  /** Records the current explanations, and the delays added in the emulated network, if there is one. */
  add(explanations, wan) {
    const now = performance.now();
    this.#noteAdded(wan?.replicas ?? [], now);
    for (const { id, leader, baselineLeader, measuredMs, candidates } of explanations) {
      const samples = this.#samples.get(id) ?? [];
      samples.push({ at: now, measured: measuredMs, native: delayUnderLeader(baselineLeader, leader, measuredMs, candidates) });
      while (now - samples[0].at > MAX_SPAN_MILLIS) samples.shift();
      this.#samples.set(id, samples);
    }
  }

  #noteAdded(replicas, now) {
    const text = replicas
      .filter(({ extraMs }) => extraMs > 0)
      .map(({ id, extraMs }) => `${id} +${extraMs} ms`)
      .join(", ");
    const last = this.#added.at(-1);
    if (last) last.to = now;
    if (last?.text !== text) this.#added.push({ text, from: now, to: now });
    while (now - this.#added[0].to > MAX_SPAN_MILLIS) this.#added.shift();
  }

  /** Returns the last delay that was measured before a time, and the last one within ten seconds after it. */
  around(id, at) {
    const samples = (this.#samples.get(id) ?? []).filter(sample => sample.measured != null);
    return [samples.findLast(sample => sample.at < at), samples.findLast(sample => sample.at > at && sample.at < at + 10e3)]
      .map(sample => sample?.measured);
  }

  /** Returns the expected commit delay if SEER had moved no leader. */
  native(id) {
    return this.#samples.get(id)?.at(-1).native;
  }

  /** Returns a lane of leaders and delay curves for each partition, back to the oldest move or sample. */
  picture(explanations, styles) {
    if (explanations.length === 0) return [];
    const now = performance.now();
    const oldest = Math.max(0, ...explanations.flatMap(({ id, moves }) =>
      [...moves.map(move => move.msAgo), now - (this.#samples.get(id)?.[0].at ?? now)]));
    const span = Math.min(MAX_SPAN_MILLIS, Math.max(MIN_SPAN_MILLIS, oldest));
    const x = msAgo => LEFT + (1 - Math.min(1, msAgo / span)) * WIDTH;
    const part = LANE + CURVE + GAP;
    const top = this.#added.some(({ text }) => text !== "") ? LANE + 4 : 0;
    const height = top + explanations.length * part + 20;
    const picture = svg("svg", { viewBox: `0 0 ${LEFT + WIDTH + 6} ${height}`, role: "img",
      "aria-label": "Leaders and commit delays over time. The lists below have the same information." });
    if (top > 0) picture.append(...this.#additions(now, x));
    explanations.forEach((explanation, lane) => {
      const y = top + lane * part + 4;
      picture.append(svg("text", { x: 0, y: y + 15, class: "lane" }, explanation.id));
      picture.append(...leads(explanation, span, x, y, styles), ...this.#curves(explanation, now, x, y + LANE + 2));
    });
    [span, span / 2, 0].forEach((at, i) => picture.append(svg("text",
      { x: x(at), y: height - 3, class: "tick", "text-anchor": ["start", "middle", "end"][i] }, at === 0 ? "now" : ago(at))));
    return [picture];
  }

  /** Returns boxes for the delays added in the emulated network. */
  #additions(now, x) {
    return [svg("text", { x: 0, y: 15, class: "tick" }, "added"),
      ...this.#added.filter(({ text }) => text !== "").flatMap(({ text, from, to }) => {
        const [left, right] = [x(now - from), x(now - to)];
        const room = LETTER * text.length + 5;
        // Put the label inside the box if it fits. Otherwise, put it before the box, or else after it.
        const [at, anchor] = right - left > room + 5 ? [left + 5, "start"] : left - room > LEFT ? [left - 5, "end"] : [right + 5, "start"];
        return [
          svg("rect", { x: left, y: 2, width: Math.max(2, right - left), height: LANE - 4, class: "added" }, svg("title", {}, text)),
          svg("text", { x: at, y: 15, class: "lane", "text-anchor": anchor }, text),
        ];
      })];
  }

  #curves({ id, baselineLeader }, now, x, top) {
    const samples = this.#samples.get(id) ?? [];
    const most = Math.max(1, ...samples.flatMap(({ measured, native }) => [measured ?? 0, native ?? 0]));
    const y = value => top + CURVE * (1 - value / most);
    const line = (key, name) => svg("path", { class: name, d: path(samples, key, sample => x(now - sample.at), y) });
    const last = samples.at(-1);
    return [
      line("native", "native"), line("measured", "measured"),
      svg("text", { x: LEFT - 4, y: top + 9, class: "tick", "text-anchor": "end" }, most.toFixed(most < 10 ? 1 : 0)),
      svg("text", { x: LEFT - 4, y: top + CURVE, class: "tick", "text-anchor": "end" }, "0"),
      svg("title", {}, `${id}: commits now take ${millis(last?.measured)}`
        + (last?.native == null ? "" : `; expected with ${baselineLeader} as leader: ${millis(last.native)}`)),
    ];
  }
}

/** Estimates the commit delay under another leader: the measured one, corrected by the difference of the predictions. */
function delayUnderLeader(other, leader, measured, candidates) {
  const [there, here] = [other, leader].map(id => candidates.find(each => each.replica === id)?.scoreMs);
  return measured == null || there == null || here == null ? null : Math.max(0, measured + there - here);
}

/** Returns an SVG path with gaps for unknown values. */
function path(samples, key, x, y) {
  let pen = "M";
  let text = "";
  for (const sample of samples) {
    if (sample[key] == null) {
      pen = "M";
    } else {
      text += `${pen}${x(sample).toFixed(1)} ${y(sample[key]).toFixed(1)}`;
      pen = "L";
    }
  }
  return text;
}

function leads({ leader, moves }, span, x, y, styles) {
  const own = [...moves].sort((a, b) => a.msAgo - b.msAgo);
  const ends = [0, ...own.map(move => move.msAgo)];
  const leaders = [leader, ...own.map(move => move.decision.from)];
  return leaders.flatMap((name, i) => segment(name, x(ends[i + 1] ?? span), x(ends[i]), y, styles));
}

function segment(name, from, to, y, styles) {
  const style = styles.get(name) ?? UNKNOWN_STYLE;
  const width = Math.max(0, to - from);
  const box = svg("rect", { x: from, y, width, height: LANE, fill: style.colour, class: "segment" }, svg("title", {}, name ?? "no leader"));
  return width < 18 ? [box] : [box, svg("text", { x: (from + to) / 2, y: y + 15, fill: style.textColour, class: "leader" }, style.label)];
}
