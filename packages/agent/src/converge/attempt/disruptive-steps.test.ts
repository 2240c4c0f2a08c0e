import t from 'tap';
import type { ProcessSpec, ProcessStatus } from '../../supervise/supervisor.js';
import type { HostAccess } from '../context/host-access.js';
import { isDisruptive } from './disruptive-steps.js';

const drain = { on: 'restart', quietMs: 0, settleMs: 0, timeoutMs: 0 } as const;
const files = { '/etc/x.conf': { digest: 'new', notify: 'reload' } } as const;

function hostWith(
  kind: 'process' | 'systemd',
  canReload?: boolean,
): Pick<HostAccess, 'state' | 'supervisor'> {
  const status: Partial<ProcessStatus> = {
    state: 'running',
    ...(canReload === undefined ? {} : { canReload }),
  };
  const current = { services: [{ name: 'x', supervised: true }], applied: {} };
  return {
    state: { current },
    supervisor: { kind, status: async () => status },
  } as unknown as Pick<HostAccess, 'state' | 'supervisor'>;
}

t.test('a reload only interrupts services that have to restart for it', async (t) => {
  const process: ProcessSpec = {
    service: 'x',
    directory: '/',
    unit: 'x.service',
    environment: {},
    stopSignal: 'SIGTERM',
    stopTimeoutMs: 1000,
  };
  const service = { name: 'x', process, files, drain };
  const reloading = { ...service, process: { ...process, reloadSignal: 'SIGHUP' } } as const;
  t.equal(await isDisruptive(service, undefined, hostWith('systemd', true)), false);
  t.equal(
    await isDisruptive(service, undefined, hostWith('systemd', false)),
    true,
    'a unit without ExecReload',
  );
  t.equal(await isDisruptive(service, undefined, hostWith('process')), true, 'a process without a signal');
  t.equal(await isDisruptive(reloading, undefined, hostWith('process')), false);
});
