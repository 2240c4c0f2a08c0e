import { needs } from '@shoal/common/testing/needs';
import { oldBlueprints } from '@shoal/common/testing/old-blueprints';
import t from 'tap';
import { trialRender } from '../trial-render.js';

const skip = needs('git', 'git-history');

t.test('the old blueprints that a store can have still compile and render', { skip }, async (t) => {
  const old = await oldBlueprints();
  t.ok(old.length > 0);
  for (const one of old) t.strictSame(await trialRender(one), [], `${one.name}@${one.version}`);
});
