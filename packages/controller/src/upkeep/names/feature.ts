import type { NameOperations } from '@shoal/common';
import type { ClusterIdentity } from '../../records/cluster/cluster-identity.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import type { NamesDeps } from './deps.js';
import { HostNamesSender } from './host-names-sender.js';
import { NodeListSender } from './node-list-sender.js';
import { NodeNames } from './node-names.js';

export interface OperationDeps {
  readonly nodeNames: Pick<NodeNames, 'rename' | 'readdress'>;
}

/** Names and addresses of nodes. */
const operations: Rows<NameOperations, OperationDeps> = {
  'node.rename': {
    summary: 'Rename a node, also in the spec; its services keep running',
    role: 'admin',
    http: { method: 'POST', path: '/nodes/:name/rename' },
    audit: { input: ({ name, newName }) => ({ name, newName }) },
    run: ({ name, newName }, { parts, actor }) => parts.nodeNames.rename(name, newName, actor),
  },
  'node.readdress': {
    summary: 'Change the address at which other nodes and load balancers reach a node',
    role: 'admin',
    http: { method: 'POST', path: '/nodes/:name/readdress' },
    audit: { input: ({ name, address }) => ({ name, address }) },
    run: ({ name, address, basedOn }, { parts, actor }) =>
      parts.nodeNames.readdress(name, address, actor, basedOn),
  },
};

export const names = feature({
  name: 'names of nodes',
  operations,
  open(deps: Omit<NamesDeps, 'privateKeyPem'> & { readonly cluster: ClusterIdentity }) {
    const components = { ...deps, privateKeyPem: deps.cluster.signingKey.privateKeyPem };
    const hostNames = new HostNamesSender(components);
    const nodeList = new NodeListSender(components);
    const nodeNames = new NodeNames(components);
    const stop = async () => {
      for (const part of [nodeNames, nodeList, hostNames]) await part.stop();
    };
    return { parts: { nodeNames }, running: { stop } };
  },
});
