import t from 'tap';
import { upgradeNeeded } from './version-skew.js';

t.test('the side with the older release needs an upgrade', async (t) => {
  t.equal(upgradeNeeded('0.4.9', '0.5.0'), 'agent');
  t.equal(upgradeNeeded('0.9.0', '0.10.0'), 'agent');
  t.equal(upgradeNeeded('0.5.0', '1.5.0'), 'agent');
  t.equal(upgradeNeeded('', '0.5.0'), 'agent');
  t.equal(upgradeNeeded('0.6.0-rc.1', '0.5.3'), 'controller');
});

t.test('patches and pre-releases of one release work together', async (t) => {
  for (const agent of ['0.5.0', '0.5.1', '0.5.2', '0.5.0-rc.1', '0.5.1+build.7'])
    t.equal(upgradeNeeded(agent, '0.5.1'), undefined, agent);
});
