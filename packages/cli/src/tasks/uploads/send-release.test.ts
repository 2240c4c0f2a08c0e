import { join } from 'node:path';
import { type OperationInput, ShoalError } from '@shoal/common';
import { type Test, t } from 'tap';
import type { ControllerClient } from '../../client/client.js';
import { packRelease } from './pack-release.js';
import { sendRelease } from './send-release.js';

const content = '0123456'.repeat(200_000);

/** Sends to a controller that loses everything at each failing call, like a new leader. Returns what it has. */
async function send(t: Test, fails: (call: number) => boolean): Promise<string> {
  const release = await packRelease('shop', join(t.testdir({ content }), 'content'), {}, () => {});
  let [received, calls] = ['', 0];
  const call = async (_name: string, { offset, data = '' }: OperationInput<'upload.write'>) => {
    if (fails(++calls)) {
      received = '';
      throw new ShoalError('server-unreachable', 'No answer');
    }
    if (offset === received.length) received += atob(data);
    return { offset: received.length };
  };
  await sendRelease({ call } as unknown as ControllerClient, release, () => {}, 0).finally(() =>
    release.file.close(),
  );
  return received;
}

t.test('an upload survives a new leader, also at its last step', async (t) => {
  for (const at of [3, 5]) t.ok((await send(t, (call) => call === at)) === content);
});

t.test('a lasting failure says how far it got', async (t) => {
  await t.rejects(
    send(t, (call) => call > 2),
    /cut off after 512.0 KiB of 1.3 MiB. No answer/,
  );
});
