export { addHosts } from './add-hosts.js';
export { installHosts } from './install-hosts.js';
export type { AddCluster, AddEvent, AddOptions, InstallOptions } from './options.js';
