// Helpers for elements, tables and numbers, and for updates that preserve the keyboard focus.

const SVG = "http://www.w3.org/2000/svg";
const shown = new WeakMap();

// A browser drops a click if its element is replaced while the mouse button is down. So fill() postpones the updates of
// a container in which the user is pressing something.
let pressed = null;
const postponed = new Map();

function release() {
  if (pressed) {
    pressed = null;
    setTimeout(() => [...postponed.values()].forEach(update => update())); // after the click
  }
}

addEventListener("pointerdown", event => (pressed = event.target), true);
addEventListener("pointerup", release, true);
addEventListener("pointercancel", release, true);
addEventListener("pointermove", event => event.buttons === 0 && release(), true); // An open <select> sends no pointerup event.

function make(node, attributes, children) {
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === "function") {
      node.addEventListener(key.slice(2), value);
    } else if (value !== false && value != null) {
      node.setAttribute(key, value === true ? "" : value);
    }
  }
  node.append(...children.flat());
  return node;
}

export function element(name, attributes = {}, ...children) {
  return make(document.createElement(name), attributes, children);
}

export function svg(name, attributes = {}, ...children) {
  return make(document.createElementNS(SVG, name), attributes, children);
}

export function byId(id) {
  return document.getElementById(id);
}

/** Returns a table. Each row is a list of cells, and its first cell is the row's header. */
export function table(caption, heads, rows) {
  const name = caption.split(/[(,]/)[0].trim();
  return element("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": name, "data-key": `table ${name}` },
    element("table", {},
      element("caption", {}, caption),
      element("thead", {}, element("tr", {}, heads.map(head => element("th", { scope: "col" }, head)))),
      element("tbody", {}, rows.map(([first, ...cells]) => element("tr", {},
        element("th", { scope: "row" }, first), cells.map(cell => element("td", {}, cell)))))));
}

/** Returns a list of names and values. */
export function facts(pairs) {
  return element("dl", {}, pairs.map(([name, value]) =>
    element("div", {}, element("dt", {}, name), element("dd", {}, value))));
}

/**
 * Rebuilds the content of a container if the data has changed. Restores the focus, by data-key, and
 * the scroll positions of tables.
 */
export function fill(container, data, build) {
  if (container.contains(pressed)) {
    postponed.set(container, () => fill(container, data, build));
    return;
  }
  postponed.delete(container);
  const text = JSON.stringify(data);
  if (shown.get(container) === text) {
    return;
  }
  shown.set(container, text);
  const key = container.contains(document.activeElement) ? document.activeElement.dataset.key : undefined;
  const scrolled = [...container.querySelectorAll(".scroll")].map(each => [each.dataset.key, each.scrollTop, each.scrollLeft]);
  container.replaceChildren(...[build()].flat(2));
  for (const [table, top, left] of scrolled) {
    container.querySelector(`[data-key="${CSS.escape(table)}"]`)?.scrollTo(left, top);
  }
  if (key !== undefined) {
    container.querySelector(`[data-key="${CSS.escape(key)}"]`)?.focus();
  }
}

/** Returns the button that shows or hides the controller's own rules, or nothing if there are none. */
export function internalRulesButton(number, areShown, onclick) {
  return number === 0 ? [] : element("button", { type: "button", class: "plain", "data-key": "internal", onclick },
    `${areShown ? "Hide" : "Show"} ${count(number, "auxiliary rule")}`);
}

export function millis(value) {
  return value == null ? "unknown" : `${value.toFixed(value < 10 ? 2 : 1)} ms`;
}

export function count(number, one, many = one + "s") {
  return `${number.toLocaleString("en")} ${number === 1 ? one : many}`;
}

export function ago(millisAgo) {
  const seconds = Math.round((millisAgo ?? 0) / 1000);
  return seconds < 120 ? `${seconds} s ago` : `${Math.round(seconds / 60)} min ago`;
}
