import type { OperationName } from '@shoal/common';

/** The protobuf package of the typed API. */
export const apiPackage = 'shoal.api.v1';

/** Subjects whose service isn't their plural. */
const services: Readonly<Record<string, string>> = {
  audit: 'Audit',
  git: 'Git',
  key: 'SigningKeys',
  maintenance: 'Maintenance',
  recovery: 'Recovery',
  token: 'JoinTokens',
  traffic: 'Traffic',
  'under-attack': 'UnderAttack',
};

/** Subjects with a single operation. */
const clusterMethods: Readonly<Partial<Record<OperationName, string>>> = {
  'status.get': 'GetStatus',
  'topology.get': 'GetTopology',
  'whoami.get': 'Whoami',
  'operations.list': 'ListOperations',
  'console.reset': 'ResetConsole',
};

/** `node.check-removal` is the method `CheckRemoval` of the service `Nodes`. */
export function methodName(operation: OperationName): { readonly service: string; readonly method: string } {
  const method = clusterMethods[operation];
  if (method !== undefined) return { service: 'Cluster', method };
  const [subject = '', ...rest] = operation.split('.');
  return { service: services[subject] ?? `${pascalCase(subject)}s`, method: pascalCase(rest.join('-')) };
}

/** The path of an operation's method in HTTP/2. */
export function methodPath(operation: OperationName): string {
  const { service, method } = methodName(operation);
  return `/${apiPackage}.${service}/${method}`;
}

/** `gossip-key`, `gossip_key` and `gossipKey` are `GossipKey`. */
export function pascalCase(name: string): string {
  return name.replace(/(?:^|[-_])(.)/g, (_, letter: string) => letter.toUpperCase());
}

/** `gossip-key`, `gossipKey` and `GossipKey` are `gossip_key`. */
export function snakeCase(name: string): string {
  return name
    .replace(/([a-z0-9])([A-Z])/g, '$1_$2')
    .replace(/[^A-Za-z0-9]/g, '_')
    .toLowerCase();
}
