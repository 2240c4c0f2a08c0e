import type { NameOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Names and addresses of nodes. */
export const nameOperations: Rows<NameOperations> = {
  'node.rename': {
    name: 'node.rename',
    summary: 'Rename a node, also in the spec; its services keep running',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/nodes/:name/rename' },
    audit: { input: ({ name, newName }) => ({ name, newName }) },
    run: ({ name, newName }, { parts, actor }) => parts.nodeNames.rename(name, newName, actor),
  },
  'node.readdress': {
    name: 'node.readdress',
    summary: 'Change the address at which other nodes and load balancers reach a node',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/nodes/:name/readdress' },
    audit: { input: ({ name, address }) => ({ name, address }) },
    run: ({ name, address }, { parts, actor }) => parts.nodeNames.readdress(name, address, actor),
  },
};
