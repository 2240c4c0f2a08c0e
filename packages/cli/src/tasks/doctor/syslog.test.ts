import t from 'tap';
import { checkSyslog } from './syslog.js';

const check = (rsyslog: string, config: string) =>
  checkSyslog(async (program) => (program === 'systemctl' ? `${rsyslog}\n` : config));

t.test('it warns only if the journal is forwarded to a running rsyslog', async (t) => {
  const ubuntu = '[Journal]\n#ForwardToSyslog=no\n# syslog.conf\n[Journal]\nForwardToSyslog=yes\n';
  const debian = '[Journal]\n#ForwardToSyslog=yes\n';
  for (const config of [ubuntu, debian]) {
    t.match(await check('active', config), [{ status: 'warning', remedy: /ForwardToSyslog=no/ }]);
    t.same(await check('inactive', config), []);
    t.same(await check('active', `${config}ForwardToSyslog=no\n`), []);
  }
});
