// Projects coordinates to the map's plane, and loads the outlines of coasts and borders that ship with the web UI.

const STEPS_PER_DEGREE = 20;
let outlines = null;

/** Projects degrees to a point of the plane (Mercator). */
export function project({ latitude, longitude }) {
  const bounded = Math.max(-80, Math.min(80, latitude)) * (Math.PI / 180);
  return [longitude, (-180 / Math.PI) * Math.log(Math.tan(Math.PI / 4 + bounded / 2))];
}

/** Returns the outlines with their bounding boxes. They are loaded once, and the result is empty if that fails. */
export function readOutlines() {
  outlines ??= fetch("/page/outlines.json").then(response => response.json()).then(lines => lines.map(outline)).catch(failure => {
    console.debug(failure);
    outlines = null;
    return [];
  });
  return outlines;
}

/** Parses an outline. Each longitude and latitude is stored as the difference from the previous one. */
function outline(steps) {
  const path = new Path2D();
  const box = { left: Infinity, top: Infinity, right: -Infinity, bottom: -Infinity };
  let [longitude, latitude] = [0, 0];
  for (let i = 0; i < steps.length; i += 2) {
    longitude += steps[i];
    latitude += steps[i + 1];
    const [x, y] = project({ longitude: longitude / STEPS_PER_DEGREE, latitude: latitude / STEPS_PER_DEGREE });
    path.lineTo(x, y);
    box.left = Math.min(box.left, x);
    box.right = Math.max(box.right, x);
    box.top = Math.min(box.top, y);
    box.bottom = Math.max(box.bottom, y);
  }
  return { path, box };
}
