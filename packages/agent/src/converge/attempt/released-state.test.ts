import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import t from 'tap';
import { StateFile } from '../model/state-file.js';
import { limitRollback } from './kept-version.js';

const archive = join(import.meta.dirname, '../../../../../test/integration/released/bb5e8e59/refused.tar.gz');

t.test('a version that 0.3.0 kept after its migration is still not rolled back', async (t) => {
  const directory = t.testdir();
  execFileSync('tar', ['-xzf', archive, '-C', directory, 'node-3-state.json']);
  const state = new StateFile(join(directory, 'node-3-state.json'));
  await state.load();
  const { manifest } = state.current;
  if (manifest === null) throw new Error('the state has no manifest');
  const services = manifest.services.map((service) => ({
    ...service,
    ...(service.tasks && { tasks: service.tasks.map((task) => ({ ...task, version: 'earlier' })) }),
  }));
  const offer = {
    purpose: 'manifest',
    manifest: { ...manifest, services },
    hash: 'old',
    revision: 4,
  } as const;
  t.match(limitRollback(offer, state.current), {
    later: ['shop', 'edge'],
    kept: { migrated: ['shop'], refused: ['shop'] },
    failed: { revision: 5, failure: { service: 'shop', step: 'rehearsal' } },
  });
});
