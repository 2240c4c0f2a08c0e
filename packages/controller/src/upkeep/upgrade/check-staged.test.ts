import t from 'tap';
import { checkStaged } from './check-staged.js';
import { packagesOf } from './upgrade.test.support.js';

const controller = { version: '1.0.0', arch: 'x64', isPackaged: true };

t.test('an upgrade needs newer packages for the architecture of the controller', async (t) => {
  t.equal(checkStaged(packagesOf('1.1.0-rc.1'), controller), '1.1.0-rc.1');
  t.throws(() => checkStaged([], controller), { code: 'not_found' });
  t.throws(() => checkStaged(packagesOf('1.0.0-rc.1'), controller), /is older than/);
  t.throws(() => checkStaged(packagesOf('2.0.0').slice(1), controller), /needs shoal_2.0.0_amd64.deb$/);
});

t.test("a controller that isn't from packages can only upgrade agents to its own version", async (t) => {
  const unpackaged = { ...controller, isPackaged: false };
  t.throws(() => checkStaged(packagesOf('2.0.0'), unpackaged), /can't upgrade itself/);
  t.equal(checkStaged(packagesOf('1.0.0'), unpackaged), '1.0.0');
});
