import type { GatePolicy, Manifest } from '@shoal/common';
import t from 'tap';
import { mixManifests } from '../model/running.js';
import type { ConvergeState } from '../model/state.js';
import { limitRollback } from './kept-version.js';

function manifest(revision: number, version: string): Manifest {
  const services = [
    { name: 'shop', tasks: [{ version }] },
    { name: 'lb', params: { version } },
  ];
  return { revision, services } as unknown as Manifest;
}

const [good, bad] = [manifest(11, 'v1'), manifest(12, 'v2')];
const changed = { manifest: bad, running: { hash: 'new', revision: 12 }, failed: null } as ConvergeState;
const offer = (offered: Manifest, gate: GatePolicy, state = changed) =>
  limitRollback(
    { purpose: 'manifest', manifest: offered, revision: offered.revision, hash: 'old', gate },
    state,
  );
const blaming = (service: string): GatePolicy => ({
  keepOut: ['shop'],
  refusal: { revision: 12, service, step: 'gate', message: '/sale/ is gone' },
});

t.test('a rollback after a task changes nothing, and the failure names the refused revision', async (t) => {
  t.match(offer(good, blaming('shop')), {
    later: ['shop', 'lb'],
    kept: { refused: ['shop'] },
    failed: {
      hash: 'old',
      revision: 12,
      failure: { undone: false, message: /^\/sale\/ is gone\. shop keeps/ },
    },
  });
  t.equal(offer(good, { keepOut: ['shop'] })?.failed.revision, 12, 'also without a refusal');
});

t.test('if another service is to blame, only that one is rolled back', async (t) => {
  const { later = [], kept } = offer(good, blaming('lb')) ?? {};
  t.strictSame(kept?.refused, []);
  t.strictSame(mixManifests(bad, good, later).services, [bad.services[0], good.services[1]]);
});

t.test("a restore returns to the old version, but a later revision's rollback doesn't", async (t) => {
  const refused = { ...changed, ...offer(good, blaming('shop')) };
  t.equal(offer(manifest(13, 'v1'), {}, refused), undefined);
  t.strictSame(offer(good, {}, refused)?.later, ['shop', 'lb']);
  t.equal(offer(good, blaming('shop'), { ...changed, manifest: good }), undefined, 'it never left it');
});
