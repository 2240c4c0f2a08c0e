/** The parts of the routing model that work in browsers (`@shoal/common/routing`). */

export { coversHost } from '../model/certificates/covers-host.js';
export { paramLayers } from '../model/manifest/resolve-params.js';
export * from '../model/routing/routes.js';
export * from '../model/routing/sites.js';
