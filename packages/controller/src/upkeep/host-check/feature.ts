import type { HostCheckOperations } from '@shoal/common';
import type { CommandAddresses } from '../../people/cli-login/command-addresses.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { HostChecks, type HostChecksDeps } from './host-checks.js';

export interface OperationDeps {
  readonly hostChecks: Pick<HostChecks, 'requirements' | 'probe'>;
}

/** The check of new hosts. */
const operations: Rows<HostCheckOperations, OperationDeps> = {
  'host.requirements': {
    summary: 'Show what new hosts need to join: ports, addresses, packages and license',
    role: 'admin',
    http: { method: 'POST', path: '/hosts/requirements' },
    run: (input, { parts }) => parts.hostChecks.requirements(input),
  },
  'host.probe': {
    summary: 'Test whether the controller and nodes reach the gossip port of new hosts',
    role: 'admin',
    http: { method: 'POST', path: '/hosts/probe' },
    audit: { input: ({ probes }) => ({ addresses: [...new Set(probes.map(({ to }) => to))] }) },
    run: (input, { parts }) => parts.hostChecks.probe(input),
  },
};

export const hostChecks = feature({
  name: 'checks of hosts',
  operations,
  open: (deps: Omit<HostChecksDeps, 'addresses'> & { readonly commandAddresses: CommandAddresses }) => ({
    parts: { hostChecks: new HostChecks({ ...deps, addresses: deps.commandAddresses }) },
  }),
});
