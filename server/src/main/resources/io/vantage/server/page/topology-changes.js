// Tracks links and ports that go down or come back while the web UI is open.

const MAX_NAMED = 3;

export function point({ dpid, port }) {
  return `${dpid}/${port}`;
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
