import { type ActionRunView, type OperationInput, ShoalError } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import { exchange, type LocalEnds } from './exchange.js';

/** Runs an action with `input` or `output`. */
export async function streamAction(
  client: Pick<ControllerClient, 'call'>,
  request: OperationInput<'service.run'>,
  ends: LocalEnds,
): Promise<ActionRunView> {
  const { node, stream = '' } = await client.call('service.run', { ...request, stream: true });
  const address = { name: request.name, action: request.action, node, stream };
  try {
    return await exchange((part) => client.call('service.stream', { ...address, ...part }), ends);
  } catch (thrown) {
    if (ShoalError.from(thrown).reason === 'action-failed') throw thrown;
    const last = await client.call('service.stream', { ...address, cancel: true }).catch(() => undefined);
    // An import may have been committed just before.
    if (last?.result && ends.write === undefined) return last.result;
    throw thrown;
  }
}
