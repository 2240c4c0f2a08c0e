import type { AdditionOperations } from '@shoal/common';
import type { Operations } from '../../base/callers/operations.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { additionKey, additionOutputKey, additionsPrefix } from './addition-store.js';
import { Additions, type AdditionsDeps } from './additions.js';
import { sshTools } from './ssh-tools.js';
import { readHostList, withoutPassword } from './targets.js';

export interface OperationDeps {
  readonly additions: Omit<Additions, 'start' | 'stop'>;
}

/** Only for admins: they make the controller connect to any address, and admit new nodes. */
const operations: Rows<AdditionOperations, OperationDeps> = {
  'addition.read-list': {
    summary: 'Parse a list of hosts to add, without contacting them',
    role: 'admin',
    http: { method: 'POST', path: '/additions/read-list' },
    run: ({ content, file }) => readHostList(Buffer.from(content, 'base64'), file),
  },
  'addition.create': {
    summary: 'Create an addition, a job that adds hosts over SSH with its own key pair',
    role: 'admin',
    http: { method: 'POST', path: '/additions' },
    audit: {
      input: ({ hosts, proxy }) => ({
        hosts: hosts.map(withoutPassword),
        ...(proxy && { proxy: URL.parse(proxy.url)?.host }),
      }),
    },
    run: ({ hosts, proxy }, { parts, actor }) => parts.additions.create(hosts, actor, proxy),
  },
  'addition.list': {
    summary: 'List additions, the jobs that add hosts, newest first',
    role: 'admin',
    http: { method: 'GET', path: '/additions' },
    run: async (_input, { parts }) => ({ additions: parts.additions.list() }),
  },
  'addition.get': {
    summary: 'Show an addition with the state of each host',
    role: 'admin',
    http: { method: 'GET', path: '/additions/:id' },
    run: async ({ id }, { parts }) => parts.additions.get(id),
  },
  'addition.output': {
    summary: "Show the steps and output of a host's installation",
    role: 'admin',
    http: { method: 'GET', path: '/additions/:id/output' },
    run: async ({ id, name }, { parts }) => ({ lines: await parts.additions.output(id, name) }),
  },
  'addition.check': {
    summary: 'Confirm host keys, and check the hosts of an addition',
    role: 'admin',
    http: { method: 'POST', path: '/additions/:id/check' },
    audit: { input: ({ id, confirm = [] }) => ({ id, confirm }) },
    run: (input, { parts, actor }) => parts.additions.check(input, actor),
  },
  'addition.install': {
    summary: 'Install the agent on the hosts that passed the check',
    role: 'admin',
    http: { method: 'POST', path: '/additions/:id/install' },
    audit: { input: ({ id }) => ({ id }) },
    run: (input, { parts, actor }) => parts.additions.install(input, actor),
  },
  'addition.cancel': {
    summary: "Stop adding hosts, and delete the addition's SSH key",
    role: 'admin',
    http: { method: 'POST', path: '/additions/:id/cancel' },
    audit: { input: ({ id }) => ({ id }) },
    run: ({ id }, { parts }) => parts.additions.cancel(id),
  },
};

export const additions = feature({
  name: 'additions',
  storeKeys: [additionsPrefix, additionKey, additionOutputKey],
  operations,
  async open(deps: Omit<AdditionsDeps, 'createTools'> & { readonly operations: () => Operations }) {
    const additions = await Additions.open({
      ...deps,
      createTools: (access) => sshTools(access, deps.operations()),
    });
    return { parts: { additions }, serving: additions };
  },
});
