// Draws the symbols of switches. Each symbol is drawn once and then copied, which is three times faster without a GPU.

import { corners } from "./palette.js";

const TEXT_FROM_RADIUS = 8.5;
const drawn = new Map();

/** Adds the outline of a shape to the context's path. */
export function trace(context, shape, radius, [x, y]) {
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
export function drawSigns(context, points, look, isConnected, radius, colours) {
  const ratio = context.getTransform().a;
  const key = [look.colour, look.shape, look.label, isConnected, radius, colours.background, colours.text, ratio].join(" ");
  if (!drawn.has(key)) drawn.set(key, picture(look, isConnected, radius, colours, ratio));
  const sign = drawn.get(key);
  const side = sign.width / ratio;
  // Whole pixels avoid blur and are faster.
  points.forEach(([x, y]) => context.drawImage(sign, Math.round(x - side / 2), Math.round(y - side / 2), side, side));
}

function picture(look, isConnected, radius, colours, ratio) {
  const middle = Math.ceil(1.5 * radius + 1);
  const side = Math.round(2 * middle * ratio);
  const canvas = new OffscreenCanvas(side, side);
  const context = canvas.getContext("2d");
  context.scale(ratio, ratio);
  context.lineJoin = "round";
  context.lineWidth = radius > 6 ? 1.5 : 0.7;
  context.fillStyle = isConnected ? look.colour : colours.background;
  context.strokeStyle = isConnected ? colours.background : look.colour;
  trace(context, look.shape, radius, [middle, middle]);
  context.fill();
  context.stroke();
  if (radius >= TEXT_FROM_RADIUS) {
    context.font = `700 ${Math.round(radius * 0.88)}px system-ui, sans-serif`;
    context.textAlign = "center";
    context.textBaseline = "middle";
    context.fillStyle = isConnected ? look.ink : colours.text;
    context.fillText(look.label, middle, middle + (look.shape === 2 ? radius * 0.12 : 0.5));
  }
  return canvas.transferToImageBitmap();
}
