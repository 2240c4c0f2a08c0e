import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import t from 'tap';
import { Contexts } from './contexts.js';
import { type CredentialFlags, findSource, findTarget } from './find-target.js';

t.test(
  'flags come first, then the environment, a demo, the current context, and the usual files',
  async (t) => {
    const home = t.testdir({ demo: { '.shoal-demo': { controller: { 'admin-credentials.json': '' } } } });
    const source = (flags: CredentialFlags, env: object, cwd = join(home, 'demo')) =>
      findSource(flags, { env: { XDG_CONFIG_HOME: home, ...env }, cwd });
    t.strictSame(await source({}, {}, home), { file: undefined });
    await new Contexts({ XDG_CONFIG_HOME: home }).use('current');
    t.same(await source({}, {}, home), { context: 'current' });
    t.match(await source({}, {}), { file: /\.shoal-demo/ });
    t.same(await source({}, { SHOAL_CONTEXT: 'c', SHOAL_TOKEN: 'shoal1.join' }), { context: 'c' });
    t.same(await source({}, { SHOAL_CONTEXT: 'c', SHOAL_TOKEN: 't' }), { token: 't' });
    const all = { SHOAL_CONTEXT: 'c', SHOAL_TOKEN: 't', SHOAL_CREDENTIALS: 'f' };
    t.same(await source({}, all), { file: 'f' });
    t.same(await source({ context: 'flag' }, all), { context: 'flag' });
    t.same(await source({ credentials: 'flag' }, all), { file: 'flag' });
    await t.rejects(source({ credentials: 'a', context: 'b' }, {}), {
      code: 'invalid_input',
      reason: 'argument-invalid',
    });
  },
);

t.test('unusable credentials are an error, and never replaced by others', async (t) => {
  const env = { XDG_CONFIG_HOME: t.testdir() };
  const contexts = new Contexts(env);
  await contexts.use('prüfung');
  await t.rejects(findTarget({}, { env, cwd: env.XDG_CONFIG_HOME }), {
    code: 'not_found',
    reason: 'context-unknown',
  });
  const texts = { url: '', user: '', server: '', clusterId: '', caPem: '', certificatePem: '', keyPem: 'k' };
  const badExpiries = ['n/a', null].map((expiresAt) => JSON.stringify({ ...texts, expiresAt }));
  for (const text of [...badExpiries, '', 'null', '{"keyPem": secret', '{}', '\0\0\0']) {
    await writeFile(contexts.fileOf('prüfung'), text);
    await t.rejects(findTarget({ context: 'prüfung' }, { env }), {
      code: 'invalid_input',
      hint: /shoal context rm prüfung/,
    });
  }
  t.same(await contexts.list(), []);
  await t.rejects(findTarget({ context: '../other' }, { env }), {
    code: 'invalid_input',
    reason: 'argument-invalid',
  });
  await t.rejects(
    findTarget({}, { env: { ...env, SHOAL_TOKEN: '', SHOAL_SERVER: 'ctl' } }),
    /SHOAL_TOKEN is empty/,
  );
});
