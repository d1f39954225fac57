// Draws the symbols of switches. Each symbol is drawn once and then copied, which is three times faster without a GPU.

import { corners } from "./replica-styles.js";

const symbolCache = new Map();

/** Adds the outline of a shape to the context's path. */
export function addShape(context, shape, radius, [x, y]) {
  const points = corners(shape, radius);
  if (points.length === 0) {
    context.moveTo(x + radius * 1.05, y);
    context.arc(x, y, radius * 1.05, 0, 2 * Math.PI);
  } else {
    points.forEach(([dx, dy], i) => (i === 0 ? context.moveTo(x + dx, y + dy) : context.lineTo(x + dx, y + dy)));
    context.closePath();
  }
}

/** Draws the symbol of a leader at these points. The symbol is hollow for switches that are not connected. */
export function drawSymbols(context, points, style, isConnected, radius, colours) {
  const ratio = context.getTransform().a;
  const key = [style.colour, style.shape, isConnected, radius, colours.background, ratio].join(" ");
  if (!symbolCache.has(key)) symbolCache.set(key, renderSymbol(style, isConnected, radius, colours, ratio));
  const symbol = symbolCache.get(key);
  const side = symbol.width / ratio;
  // Whole pixels avoid blur and are faster.
  points.forEach(([x, y]) => context.drawImage(symbol, Math.round(x - side / 2), Math.round(y - side / 2), side, side));
}

function renderSymbol(style, isConnected, radius, colours, ratio) {
  const middle = Math.ceil(1.5 * radius + 1);
  const side = Math.round(2 * middle * ratio);
  const canvas = new OffscreenCanvas(side, side);
  const context = canvas.getContext("2d");
  context.scale(ratio, ratio);
  context.lineJoin = "round";
  context.lineWidth = radius > 6 ? 1.5 : 0.7;
  context.fillStyle = isConnected ? style.colour : colours.background;
  context.strokeStyle = isConnected ? colours.background : style.colour;
  addShape(context, style.shape, radius, [middle, middle]);
  context.fill();
  context.stroke();
  return canvas.transferToImageBitmap();
}
