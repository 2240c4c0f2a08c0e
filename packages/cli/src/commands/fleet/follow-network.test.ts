import t from 'tap';
import type { ControllerClient } from '../../client/client.js';
import { awaitEncryption, followNetwork } from './follow-network.js';

const stuck = { encryption: 'wireguard', phase: 'trial', isSettled: false, obstacles: ['b is offline'] };
const done = { ...stuck, phase: 'on', isSettled: true, obstacles: [] };
const plain = 'cluster: shoal\nservices: {}\n';
const specs = ['', plain, ...Array(2).fill(`${plain}network: { encryption: wireguard }\n`)];

/** A controller that shows these views in turn, and then stays at the last one. */
function fixture(views: object[]) {
  const printed: string[] = [];
  const call = async (name: string, { number = 1 }) =>
    name === 'revision.get' ? { spec: specs[number] } : views.length > 1 ? views.shift() : views[0];
  const context = {
    interrupted: new AbortController().signal,
    progress: (text: (paint: never) => string) => printed.push(text(undefined as never)),
  };
  return { context, client: { call } as unknown as ControllerClient, printed };
}

t.test('a revision that turns encryption on waits for its last phase', async (t) => {
  const { context, client, printed } = fixture([stuck, stuck, done]);
  await awaitEncryption(context, client, { revision: 2, from: 1 });
  t.strictSame(printed, [
    'Not encrypted yet: trying the tunnels.\n  b is offline\n',
    'Traffic between nodes is encrypted.\n',
  ]);
});

t.test("a later revision doesn't wait for it", async (t) => {
  const { context, client, printed } = fixture([stuck]);
  await awaitEncryption(context, client, { revision: 3, from: 2 });
  t.strictSame(printed, []);
});

t.test("an unchanged spec doesn't wait for a tunnel that it never asked for", async (t) => {
  const { context, client, printed } = fixture([stuck]);
  await awaitEncryption(context, client, undefined, 100);
  t.strictSame(printed, []);
});

t.test('a phase that makes no progress ends the wait, with its obstacle', async (t) => {
  const { context, client } = fixture([stuck]);
  await t.rejects(followNetwork(context, client, { phaseMs: 100 }), {
    reason: 'wait-timeout',
    message: /trying the tunnels. b is offline$/,
  });
});

t.test("the command's timeout also ends the wait for encryption", async (t) => {
  const { context, client } = fixture([stuck]);
  await t.rejects(awaitEncryption(context, client, { revision: 2, from: 1 }, 100), {
    reason: 'wait-timeout',
    message: /^Stopped watching after 1 s/,
  });
});
