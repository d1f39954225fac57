// Draws the response time of the last minutes, with a numbered mark for each move of a leader.

import { svg } from "./dom.js";
import { UNKNOWN_STYLE } from "./replica-styles.js";

const { d3 } = globalThis;
const WIDTH = 460;
const HEIGHT = 210;
const PLOT = { left: 54, right: WIDTH - 14, top: 28, bottom: HEIGHT - 22 };
const MARK_RADIUS = 9;
const MINUTE = 60e3;
/** The curves, in the order of drawing. The prediction covers the baseline until a leader has moved. */
const CURVES = { baseline: "baselineMs", predicted: "predictedMs", measured: "measuredMs" };

/** Returns how many milliseconds the chart reaches back. */
export function spanOf(samples) {
  return Math.max(MINUTE, samples.find(hasValue)?.msAgo ?? 0);
}

function hasValue(sample) {
  return Object.values(CURVES).some(key => sample[key] != null);
}

/**
 * Returns the chart.
 *
 * @param samples as the API returns them, oldest first
 * @param moves each as {number, msAgo, decision, text}, newest first
 */
export function responseChart(samples, moves, styles) {
  const span = spanOf(samples);
  const x = d3.scaleLinear([span, 0], [PLOT.left, PLOT.right]);
  const y = d3.scaleLinear([0, upperLimit(samples)], [PLOT.bottom, PLOT.top]).nice(4).clamp(true);
  const curves = Object.entries(CURVES).map(([name, key]) => svg("path", { class: name,
    d: d3.line(sample => x(sample.msAgo), sample => y(sample[key])).defined(sample => sample[key] != null)(samples) }));
  return svg("svg", { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: "img", "aria-label": "The response time of the last minutes. The moves are listed below." },
    axes(x, y, span), marks(moves, x, styles), curves,
    samples.some(hasValue) ? [] : svg("text", { x: x(span / 2), y: PLOT.top - 12 }, "Nothing has been measured yet"));
}

/** Returns the top of the scale. Rare peaks, such as those of a cold start, are cut off so that they do not flatten the rest. */
function upperLimit(samples) {
  const peaks = samples.filter(hasValue).map(sample => d3.max(Object.values(CURVES), key => sample[key]));
  const usual = Math.max(2.5 * d3.quantile(peaks, 0.75), d3.median(peaks.slice(-7)), ...samples.slice(-15).map(sample => sample.measuredMs ?? 0));
  return Math.max(1, ...peaks.map(peak => Math.min(peak, usual)));
}

function axes(x, y, span) {
  const step = [0.5, 1, 2].map(minutes => minutes * MINUTE).find(each => span < 4 * each) ?? 3 * MINUTE;
  const time = msAgo => (msAgo === 0 ? "now" : step < MINUTE ? `${msAgo / 1000} s ago` : `${msAgo / MINUTE} min ago`);
  return [
    ...y.ticks(4).flatMap(value => [
      svg("path", { class: "grid", d: `M${PLOT.left} ${y(value)}H${PLOT.right}` }),
      svg("text", { class: "value", x: PLOT.left - 5, y: y(value) + 4 }, value < 1000 ? `${value} ms` : `${value / 1000} s`)]),
    ...d3.range(0, span + 1, step).map(msAgo => svg("text", { x: x(msAgo), y: HEIGHT - 4 }, time(msAgo))),
  ];
}

/** Returns a line for each move. The numbers of close moves are shifted to the left, so that they do not overlap. */
function marks(moves, x, styles) {
  let shifted = Infinity;
  return moves.map(move => {
    shifted = Math.min(x(move.msAgo), shifted - 2 * MARK_RADIUS - 1);
    return svg("g", { class: "mark" }, svg("title", {}, move.text),
      svg("path", { d: `M${x(move.msAgo)} ${PLOT.bottom}V${PLOT.top}L${shifted} ${2 * MARK_RADIUS}` }),
      moveBadge(move, styles, shifted - MARK_RADIUS));
  });
}

/** Returns the number of a move, in the colour of the new leader. */
export function moveBadge({ number, decision }, styles, x = 0) {
  const { colour, textColour } = styles.get(decision.to) ?? UNKNOWN_STYLE;
  return svg("svg", { class: "badge", x, width: 2 * MARK_RADIUS, height: 2 * MARK_RADIUS, viewBox: "-9 -9 18 18" },
    svg("circle", { r: 9, fill: colour }), svg("text", { y: 4, fill: textColour }, number));
}
