import type { ServiceControlOperations } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { stoppedNotices } from './notices.js';
import { ServiceControl, type ServiceControlDeps } from './service-control.js';
import { ServicePurge, type ServicePurgeDeps } from './service-purge.js';

export interface OperationDeps {
  readonly serviceControl: Pick<ServiceControl, 'control' | 'run' | 'stream' | 'files'>;
  readonly servicePurge: Pick<ServicePurge, 'list' | 'purge'>;
}

const operations: Rows<ServiceControlOperations, OperationDeps> = {
  'service.control': {
    summary: 'Restart, reload, stop or start a service, one node after another',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/services/:name/control' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.serviceControl.control(input, actor),
  },
  'service.run': {
    summary: "Run one of a service's actions, such as a switchover",
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/services/:name/run' },
    audit: {
      input: ({ file, ...input }) => ({
        ...input,
        ...(file && { fileBytes: Buffer.byteLength(file, 'base64') }),
      }),
    },
    run: (input, { parts, actor }) => parts.serviceControl.run(input, actor),
  },
  'service.stream': {
    summary: "Send the next part of a running action's input, and receive the next of its output",
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/services/:name/stream' },
    // There are thousands of parts. The last one is recorded, and so are failures.
    audit: {
      input: ({ input: _input, stream: _stream, ...rest }) => rest,
      writtenByPart: ({ result }) => result === undefined,
    },
    run: (input, { parts, actor }) => parts.serviceControl.stream(input, actor),
  },
  'service.files': {
    summary: 'Show the files that are rendered for a service on a node, without secrets',
    role: 'operator',
    scope: 'filtered',
    http: { method: 'POST', path: '/services/:name/files' },
    run: (input, { parts }) => parts.serviceControl.files(input),
  },
  'service.leftovers': {
    summary: 'List what a removed service left on nodes',
    role: 'admin',
    http: { method: 'POST', path: '/services/:name/leftovers' },
    run: (input, { parts }) => parts.servicePurge.list(input),
  },
  'service.purge': {
    summary: 'Delete what a removed service left on a node, including its data',
    role: 'admin',
    http: { method: 'POST', path: '/services/:name/purge' },
    audit: { input: (input) => input },
    run: (input, { parts }) => parts.servicePurge.purge(input),
  },
};

export const serviceControl = feature({
  name: 'service control',
  operations,
  open: (deps: ServiceControlDeps & ServicePurgeDeps) => ({
    parts: { serviceControl: new ServiceControl(deps), servicePurge: new ServicePurge(deps) },
    notices: stoppedNotices,
    scopedNotices: stoppedNotices,
  }),
  scoped: ({ serviceControl, servicePurge }, reach) => ({
    // Its rows refuse callers with a scope.
    servicePurge,
    serviceControl: {
      control: (input, actor) => serviceControl.control(input, actor, reach),
      run: (input, actor) => serviceControl.run(input, actor, reach),
      stream: (input, actor) => serviceControl.stream(input, actor, reach),
      files: (input) => serviceControl.files(input, reach),
    },
  }),
});
