// The style of each replica: a colour that colour-blind people can distinguish (Okabe and Ito), and a shape.

import { svg } from "./dom.js";

const COLOURS = ["#0072b2", "#e69f00", "#009e73", "#cc79a7", "#d55e00", "#56b4e9", "#f0e442"];

/** Number of corners on the unit circle, and the angle of the first in turns. No corners means a circle. */
const SHAPES = [[0, 0], [4, 1 / 8], [3, -1 / 4], [4, 0], [5, -1 / 4], [6, 0]];

/** The style of an unknown leader. */
export const UNKNOWN_STYLE = { colour: "#9aa0a6", textColour: "#000000", shape: 0 };

function brightness(colour) {
  const [red, green, blue] = [1, 3, 5]
    .map(at => parseInt(colour.slice(at, at + 2), 16) / 255)
    .map(part => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

/** Returns the style of each replica, by name. */
export function assignStyles(ids) {
  return new Map(ids.map((id, number) => {
    const colour = COLOURS[number % COLOURS.length];
    return [id, {
      colour,
      textColour: brightness(colour) > 0.18 ? "#000000" : "#ffffff",
      shape: number % SHAPES.length,
    }];
  }));
}

/** Returns the corners of a shape, or an empty list for a circle. All shapes have about the same area. */
export function corners(shape, radius) {
  const [number, turn] = SHAPES[shape];
  const outer = radius * (number === 3 ? 1.5 : number === 4 ? 1.2 : 1.1);
  return Array.from({ length: number }, (_, i) => {
    const angle = 2 * Math.PI * (turn + i / number);
    return [outer * Math.cos(angle), outer * Math.sin(angle)];
  });
}

/** Returns a replica's symbol for use in text, next to its name. */
export function replicaSymbol(style) {
  const points = corners(style.shape, 9);
  const shape = points.length === 0
    ? svg("circle", { r: 9.5, fill: style.colour })
    : svg("polygon", { points: points.map(point => point.join(",")).join(" "), fill: style.colour });
  return svg("svg", { class: "symbol", viewBox: "-13 -13 26 26", "aria-hidden": "true" }, shape);
}
