import t from 'tap';
import { isAbandoned } from './revive.js';

t.test('a unit is started again only if nobody stopped it', async (t) => {
  const cases: [
    string,
    boolean,
    state: string,
    started: number,
    stopped: number,
    exited: number,
    file?: string,
  ][] = [
    ['at its start limit', true, 'failed', 52, 51, 50],
    ['crashed, without Restart=', true, 'failed', 10, 51, 50],
    ['never became ready', true, 'failed', 10, 0, 50],
    ['did not become ready after an earlier run', true, 'failed', 30, 20, 50],
    ['a unit that it requires failed at boot', true, 'inactive', 0, 0, 0],
    ['stopped', false, 'inactive', 10, 50, 51],
    ['stopped, and ended with an error', false, 'failed', 10, 50, 51],
    ['disabled before the boot', false, 'inactive', 0, 0, 0, 'disabled'],
    ['systemd restarts it', false, 'activating', 52, 51, 50],
  ];
  for (const [name, expected, state, started, stopped, exited, file = 'enabled'] of cases) {
    const unit = {
      ActiveState: state,
      UnitFileState: file,
      InactiveExitTimestampMonotonic: String(started),
      ActiveExitTimestampMonotonic: String(stopped),
      ExecMainExitTimestampMonotonic: String(exited),
    };
    t.equal(isAbandoned(unit), expected, name);
  }
});
