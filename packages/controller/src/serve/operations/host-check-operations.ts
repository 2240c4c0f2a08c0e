import type { HostCheckOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** The check of new hosts. */
export const hostCheckOperations: Rows<HostCheckOperations> = {
  'host.requirements': {
    name: 'host.requirements',
    summary: 'Show what new hosts need to join: ports, addresses, packages and license',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/hosts/requirements' },
    run: (input, { parts }) => parts.hostChecks.requirements(input),
  },
  'host.probe': {
    name: 'host.probe',
    summary: 'Test whether the controller and nodes reach the gossip port of new hosts',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/hosts/probe' },
    audit: { input: ({ probes }) => ({ addresses: [...new Set(probes.map(({ to }) => to))] }) },
    run: (input, { parts }) => parts.hostChecks.probe(input),
  },
};
