// Shows the leader placement: the response time, past moves, the strategy and the candidates.

import { chooseStrategy } from "./actions.js";
import { read } from "./api.js";
import { isInUse, replicaButton } from "./cluster.js";
import { ago, byId, count, element, fill, millis, svg, table } from "./dom.js";
import { UNKNOWN_STYLE } from "./replica-styles.js";
import { moveBadge, responseChart, spanOf } from "./response-chart.js";
import { record } from "./timeline.js";

const PERIOD_MILLIS = 2000;
const MAX_PARTITIONS = 16;
/** Two readings of the same move give times that differ by less than this. */
const SAME_MOVE_MILLIS = 3000;

export class SeerView {
  #network;
  #replicaStyles;
  #select;
  #history = { samples: [], readAt: 0 };
  /** The moves that are in the timeline, each as {key, at, node}. */
  #recorded = [];

  constructor(network, styles, select) {
    this.#network = network;
    this.#replicaStyles = styles;
    this.#select = select;
    network.addEventListener("seer", () => {
      this.#showStrategy();
      this.#render();
    });
    network.addEventListener("seer", () => this.#load(), { once: true });
    byId("strategy-form").addEventListener("submit", event => {
      event.preventDefault();
      chooseStrategy(byId("strategy-set"), byId("strategy").value);
    });
  }

  async #load() {
    try {
      if (!document.hidden) this.#history = { ...(await read("seer/history", 8000)), readAt: performance.now() };
    } catch (failure) {
      console.debug(failure);
    }
    setTimeout(() => this.#load(), PERIOD_MILLIS);
  }

  #showStrategy() {
    const { strategy, strategies, elector, trackRecord } = this.#network.seer;
    fill(byId("strategy"), [strategies, strategy], () => strategies.map(name =>
      element("option", { value: name, selected: name === strategy }, name)));
    fill(byId("seer-state"), [strategy, elector, trackRecord?.moves, trackRecord?.failedMoves, Math.round(trackRecord?.savedPercent), Math.round(trackRecord?.savedPercentError)], () => strategy === "off"
      ? "SEER, which moves leaders to where they serve best, is off. Select vantage to turn it on, or native to only measure."
      : `Strategy ${strategy}, running on ${elector ?? "no replica"}. ${describeSavings(trackRecord)}`);
  }

  #render() {
    const used = new Set(this.#network.partitions.filter(isInUse).map(({ id }) => id));
    const explanations = this.#network.seer.partitions.filter(({ id }) => used.has(id));
    const moves = explanations
      .flatMap(({ id, moves: made }) => made.map(move => ({ id, ...move, text: describeMove(id, move) })))
      .sort((a, b) => a.msAgo - b.msAgo);
    fill(byId("candidates"), explanations.map(({ moves, decidedMsAgo, ...rest }) => rest), () =>
      explanations.slice(0, MAX_PARTITIONS).flatMap(explanation => this.#partition(explanation)));
    this.#showChart(moves);
    this.#recordMoves(moves);
  }

  #showChart(allMoves) {
    const age = performance.now() - this.#history.readAt;
    const samples = this.#history.samples.map(sample => ({ ...sample, msAgo: sample.msAgo + age }));
    const moves = allMoves.filter(move => move.msAgo <= spanOf(samples)).map((move, i, all) => ({ ...move, number: all.length - i }));
    const styles = this.#replicaStyles();
    byId("chart").replaceChildren(responseChart(samples, moves, styles));
    fill(byId("moves"), moves.map(move => [move.text, ago(move.msAgo)]), () => (moves.length === 0
      ? element("li", { class: "note" }, this.#network.replicas.length === 1 ? "With one replica, there is nothing to move." : "No leader has moved in this time.")
      : moves.map(move => element("li", {}, moveBadge(move, styles),
        element("span", {}, element("span", { class: "note" }, `${ago(move.msAgo)}, `), move.text)))));
  }

  #partition({ id, leader, decision, measuredMs, predictedMs, medianErrorPercent, candidates }) {
    const best = Math.max(...candidates.map(each => each.scoreMs ?? 0), 1e-9);
    const rows = candidates.map(({ replica, scoreMs, note }) => [
      replicaButton(replica, this.#replicaStyles(), this.#select),
      scoreMs == null ? "–" : element("span", { class: "bar" }, bar(scoreMs / best, this.#replicaStyles().get(replica) ?? UNKNOWN_STYLE),
        ` ${millis(scoreMs)}`),
      replica === leader ? `leader, measured ${millis(measuredMs)}` : "",
      note,
    ]);
    const harmless = medianErrorPercent > 50 && measuredMs > predictedMs
      ? " That is common on a busy machine, and does no harm as long as all replicas are slowed alike." : "";
    const error = medianErrorPercent == null ? "" : ` Predictions were off by ${medianErrorPercent.toFixed(0)} % (median).${harmless}`;
    return [
      element("h3", {}, id),
      element("p", {}, `${decision.kind === "stay" ? "Stays" : `${decision.kind}s to ${decision.to}`}: ${decision.reason || "no reason given"}. `
        + `Measured ${millis(measuredMs)}, predicted ${millis(predictedMs)}.${error}`),
      table(`Candidates for ${id}`, ["replica", "predicted", "now", "note"], rows),
    ];
  }

  /** Puts each move into the timeline. Its text is renewed, because its pause is known only later. */
  #recordMoves(moves) {
    this.#recorded = moves.map(({ id, msAgo, decision: { from, to }, pauseMs, text }) => {
      const [key, at] = [[id, from, to].join(), performance.now() - msAgo];
      const known = this.#recorded.find(each => each.key === key && Math.abs(each.at - at) < SAME_MOVE_MILLIS);
      const entry = known ?? { key, at, node: record("", { millisAgo: msAgo }) };
      entry.node.textContent = text + (pauseMs == null ? "" : ` Changes waited ${millis(pauseMs)}.`);
      return entry;
    }).concat(this.#recorded.filter(({ key }) => !moves.some(({ id }) => key.startsWith(`${id},`))));
  }
}

function describeMove(partition, { decision: { from, to, reason } }) {
  return `${partition} moved from ${from} to ${to}: ${reason}.`;
}

/** Summarises the effect of the moves. */
function describeSavings(record) {
  const { moves = 0, failedMoves = 0, savedPercent, savedPercentError } = record ?? {};
  const saved = moves === 0 ? "" : savedPercentError == null ? " It is too early to tell what they save."
    : ` The predicted response time is ${Math.abs(savedPercent).toFixed(1)} ± ${savedPercentError.toFixed(1)} % ${savedPercent < 0 ? "higher" : "lower"} than without them.`;
  return `${count(moves, "move")} so far, ${failedMoves} failed.${saved}`;
}

function bar(share, style) {
  return svg("svg", { viewBox: "0 0 80 10", class: "share", "aria-hidden": "true" },
    svg("rect", { width: Math.max(1, 80 * share), height: 10, fill: style.colour }));
}
