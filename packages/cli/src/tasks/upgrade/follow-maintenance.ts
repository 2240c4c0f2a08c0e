import { type MaintenanceRunView, ShoalError } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { keepFollowing } from '../../terminal/keep-following.js';
import { maintenanceLine, maintenanceText } from '../../terminal/output/maintenance.js';
import { printable } from '../../terminal/output/text.js';

/**
 * Prints a run's progress until it ends, and returns it. If the controller restarts, it waits for it.
 * @throws ShoalError `unavailable` on interruption
 */
export async function watchMaintenance(
  context: CommandContext,
  client: ControllerClient,
  id: number,
): Promise<MaintenanceRunView> {
  const ended = new AbortController();
  const printed = new Map<string, string>();
  let waits: string | undefined;
  let last: MaintenanceRunView | undefined;
  async function* ask(): AsyncGenerator<MaintenanceRunView> {
    try {
      const { run } = await client.call('maintenance.get', { id });
      if (run !== null) yield run;
    } catch (error) {
      // A controller whose host reboots may not answer at all.
      if (!ShoalError.is(error) || error.code !== 'deadline_exceeded') throw error;
      throw new ShoalError('server-unreachable', "The controller doesn't answer", { cause: error });
    }
  }
  const hint = `To keep watching: shoal maintenance show --run ${id} --follow. To stop it: shoal maintenance abort --run ${id}`;
  const interrupted = AbortSignal.any([context.interrupted, ended.signal]);
  await keepFollowing(
    { interrupted, note: context.note },
    ask,
    (run) => {
      if (run.waits !== undefined && run.waits !== waits)
        context.progress(() => `${printable(run.waits ?? '')}\n`);
      waits = run.waits;
      for (const node of run.nodes) {
        if (node.startedAt === null || node.message === '' || printed.get(node.node) === node.message)
          continue;
        printed.set(node.node, node.message);
        context.progress((paint) => maintenanceLine(node, paint));
      }
      if (run.endedAt === null) return;
      last = run;
      ended.abort();
    },
    { what: 'the maintenance', hint },
  );
  if (last !== undefined) return last;
  throw new ShoalError('watch-interrupted', 'Stopped watching; the maintenance continues', { hint });
}

/**
 * Follows a run until it ends, prints the result, and returns it.
 * @throws ShoalError `step_failed` if it fails, `failed_precondition` if it is aborted
 */
export async function followMaintenance(
  context: CommandContext,
  client: ControllerClient,
  { id }: Pick<MaintenanceRunView, 'id'>,
): Promise<MaintenanceRunView> {
  const run = await watchMaintenance(context, client, id);
  context.progress(() => '\n');
  context.show(run, () => maintenanceText(run, context.paint));
  if (run.status === 'succeeded') return run;
  const { drained } = await client.call('status.get', {});
  const left = drained.find(({ by }) => by === run.kind)?.node;
  const undrain =
    left === undefined ? '' : `${left} stays drained. When it works again: shoal node undrain ${left}. `;
  const hint =
    run.kind === 'service'
      ? `See why: shoal logs --service ${run.params['service']}`
      : `${undrain}Hosts that are up to date are left alone when you start it again.`;
  if (run.status === 'aborted') throw new ShoalError('maintenance-aborted', `${run.title} aborted`, { hint });
  throw new ShoalError('maintenance-failed', `${run.title} failed on ${run.cause}`, { hint });
}
