import type { AdditionOperations } from '@shoal/common';
import { readHostList, withoutPassword } from '../../upkeep/additions/targets.js';
import type { Rows } from './definition.js';

/** Only for admins: they make the controller connect to any address, and admit new nodes. */
export const additionOperations: Rows<AdditionOperations> = {
  'addition.read-list': {
    name: 'addition.read-list',
    summary: 'Read a list of hosts, without contacting them',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/additions/read-list' },
    run: ({ content, file }) => readHostList(Buffer.from(content, 'base64'), file),
  },
  'addition.create': {
    name: 'addition.create',
    summary: 'Start adding hosts over SSH, with a new key pair',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/additions' },
    audit: { input: ({ hosts }) => ({ hosts: hosts.map(withoutPassword) }) },
    run: ({ hosts }, { parts, actor }) => parts.additions.create(hosts, actor),
  },
  'addition.list': {
    name: 'addition.list',
    summary: 'List additions of hosts, newest first',
    role: 'admin',
    stream: false,
    http: { method: 'GET', path: '/additions' },
    run: async (_input, { parts }) => ({ additions: parts.additions.list() }),
  },
  'addition.get': {
    name: 'addition.get',
    summary: 'Show an addition with the state of each host',
    role: 'admin',
    stream: false,
    http: { method: 'GET', path: '/additions/:id' },
    run: async ({ id }, { parts }) => parts.additions.get(id),
  },
  'addition.output': {
    name: 'addition.output',
    summary: "Show the steps and output of a host's installation",
    role: 'admin',
    stream: false,
    http: { method: 'GET', path: '/additions/:id/output' },
    run: async ({ id, name }, { parts }) => ({ lines: await parts.additions.output(id, name) }),
  },
  'addition.check': {
    name: 'addition.check',
    summary: 'Confirm host keys, and check the hosts of an addition',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/additions/:id/check' },
    audit: { input: ({ id, confirm = [] }) => ({ id, confirm }) },
    run: (input, { parts, actor }) => parts.additions.check(input, actor),
  },
  'addition.install': {
    name: 'addition.install',
    summary: 'Install the agent on the hosts that passed the check',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/additions/:id/install' },
    audit: { input: ({ id }) => ({ id }) },
    run: (input, { parts, actor }) => parts.additions.install(input, actor),
  },
  'addition.cancel': {
    name: 'addition.cancel',
    summary: 'Stop an addition, and delete its key',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/additions/:id/cancel' },
    audit: { input: ({ id }) => ({ id }) },
    run: ({ id }, { parts }) => parts.additions.cancel(id),
  },
};
