import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import t from 'tap';
import { readControllerConfig } from '../config.js';
import { admin, apply, fixture, options, specOf, start } from '../controller.test.support.js';
import { restoreBackup } from '../host-commands.js';

t.test('a restore continues the chain, and only a later head is missed', async (t) => {
  const home = fixture(t);
  const first = await start(t, home, { backup: { folder: home } });
  await apply(first, specOf('one'));
  const before = await first.parts.auditKeeper.verify();
  const { name } = await first.parts.backups.create('ann');
  for await (const _part of first.parts.backups.download(admin));
  const after = await first.parts.auditKeeper.verify();
  t.equal(after.entries, before.entries + 1, 'the download is recorded');
  await first.stop();
  const files = { backup: join(home, name), keyFile: join(home, 'data', 'backup.key') };
  await restoreBackup({ ...options(home), ...files, by: 'ann', confirm: async () => undefined });
  const { auditKeeper } = (await start(t, home)).parts;
  t.same((await auditKeeper.verify(before.head)).problems, []);
  t.match((await auditKeeper.verify(after.head)).problems, [{ kind: 'head' }]);
});

t.test('without its key the controller keeps recording, and reports that', async (t) => {
  const home = fixture(t);
  const [key, away] = [join(home, 'data', 'secrets.key'), join(home, 'away')];
  const first = await start(t, home);
  await first.parts.secrets.set('password', 'hunter2hunter2', admin);
  await first.stop();
  await rename(key, away);
  const second = await start(t, home);
  await apply(second, specOf('one'));
  t.match((await second.parts.status.view()).warnings.join(), /aren't chained .*secrets.key is missing/);
  await second.stop();
  await rename(away, key);
  const { auditKeeper } = (await start(t, home)).parts;
  t.match(await auditKeeper.accept('the key was missing', admin), { imported: 1, problems: { length: 0 } });
});

t.test("syslog settings that can't work are refused", async (t) => {
  for (const [syslog, message] of [
    [{ url: '127.0.0.1' }, /udp:\/\/, tcp:\/\/ or tls:\/\//],
    [{ url: 'udp://127.0.0.1:70000' }, /expected host/],
    [{ url: 'udp://127.0.0.1:0' }, /expected a port/],
    [{ url: 'tcp://127.0.0.1', caFile: '/ca' }, /need a url with tls/],
    [{ url: 'tls://127.0.0.1', keyFile: '/key' }, /expected both/],
  ] as const)
    await t.rejects(readControllerConfig({ config: { audit: { syslog } } }), { message });
});
