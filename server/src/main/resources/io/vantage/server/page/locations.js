// Geographic locations of switches and replicas, as {name, latitude, longitude} by datapath ID or replica name.

const PREFIX = "place.";

function hasCoordinates(location) {
  return Number.isFinite(location?.latitude) && Number.isFinite(location.longitude);
}

/** Returns the locations that are stored in the configuration as JSON, or else those of the emulated network, if any. */
export function readLocations(configuration, wan) {
  const sites = (wan?.switches ?? []).filter(hasCoordinates).map(({ id, site, latitude, longitude }) => [id, { name: site, latitude, longitude }]);
  const replicas = (wan?.replicas ?? []).map(({ id, site }) => [id, sites.find(([, location]) => location.name === site)?.[1]]);
  const stored = configuration.filter(({ key }) => key.startsWith(PREFIX)).map(({ key, value }) => {
    try {
      return [key.slice(PREFIX.length), JSON.parse(value)];
    } catch (notJson) {
      console.debug(`${key} is not a valid location: ${notJson}`);
      return [];
    }
  });
  return new Map([...sites, ...replicas, ...stored].filter(([, location]) => hasCoordinates(location)));
}
