// Tracks links and ports that go down or come back while the web UI is open.

/** A link that has not come back after this time is considered removed. */
const REMEMBERED_MILLIS = 10 * 60 * 1000;
const MAX_NAMED = 3;

export function point({ dpid, port }) {
  return `${dpid}/${port}`;
}

/**
 * Returns the links that have gone down, because the API lists only working links. A link is forgotten once
 * one of its ports is part of something else or no longer exists, or neither of its switches is connected.
 *
 * @param before the links, working or lost, before the network was read again
 */
export function lostLinks(before, network) {
  const now = performance.now();
  const used = new Set([...network.links.flatMap(({ a, b }) => [a, b]), ...network.hosts.map(host => host.location)].map(point));
  return before
    .filter(({ a, b }) => [a, b].every(end => !used.has(point(end)) && network.switches.has(end.dpid) && network.portAt(end)))
    .filter(({ a, b }) => [a, b].some(end => network.switches.get(end.dpid).connected))
    .map(link => ({ lostMillis: now, ...link, directions: 0 }))
    .filter(link => now - link.lostMillis < REMEMBERED_MILLIS);
}

/** Returns a message, as {text, isDown}, for each link and port that has changed its state. */
export function changes(before, network) {
  const lost = new Set(before.lostLinks.map(link => link.key));
  const links = [...network.lostLinks.filter(link => !lost.has(link.key)), ...network.links.filter(link => lost.has(link.key))];
  const ofLinks = new Set([...before.lostLinks, ...network.lostLinks].flatMap(({ a, b }) => [a, b]).map(point));
  const ports = [...network.ports.values()].filter(port => before.ports.get(point(port))?.up === !port.up && !ofLinks.has(point(port)));
  const all = [
    ...links.map(link => [`the link from ${network.linkName(link)}`, link.directions === 0]),
    ...ports.map(port => [network.portName(port), !port.up]),
    ...[...network.switches.values()].filter(sw => before.switches.get(sw.id)?.connected === !sw.connected)
      .map(sw => [`the connection to ${sw.name}`, !sw.connected]),
  ];
  return [false, true].flatMap(isDown => {
    const names = all.filter(([, down]) => down === isDown).map(([name]) => name);
    const state = isDown ? "down" : "up";
    const texts = names.length > MAX_NAMED ? [`${names.length} links, ports and connections are ${state}`] : names.map(name => `${name} is ${state}`);
    return texts.map(text => ({ text, isDown }));
  });
}
