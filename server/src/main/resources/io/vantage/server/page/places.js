// Geographic locations of switches and replicas, as {name, latitude, longitude} by datapath ID or replica name.

const PREFIX = "place.";

function isPlace(place) {
  return Number.isFinite(place?.latitude) && Number.isFinite(place.longitude);
}

/** Returns the locations that are stored in the configuration as JSON, or else those of the emulated network, if any. */
export function readPlaces(configuration, wan) {
  const sites = (wan?.switches ?? []).filter(isPlace).map(({ id, site, latitude, longitude }) => [id, { name: site, latitude, longitude }]);
  const replicas = (wan?.replicas ?? []).map(({ id, site }) => [id, sites.find(([, place]) => place.name === site)?.[1]]);
  const stored = configuration.filter(({ key }) => key.startsWith(PREFIX)).map(({ key, value }) => {
    try {
      return [key.slice(PREFIX.length), JSON.parse(value)];
    } catch (notJson) {
      console.debug(`${key} is not a valid place: ${notJson}`);
      return [];
    }
  });
  return new Map([...sites, ...replicas, ...stored].filter(([, place]) => isPlace(place)));
}
