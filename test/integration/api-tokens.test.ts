import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { programFile } from '@shoal/common/testing/program';
import t from 'tap';
import { controllerFor } from '../controller.js';
import { temporaryDirectory } from '../demo.js';
import { procedure } from '../lab/cluster/procedure.js';
import { run } from '../lab/machine/command.js';

const example = join(import.meta.dirname, '../../../examples/api-client');
const specOf = (name: string) => `cluster: shoal\nservices:\n  ${name}: { blueprint: nginx, nodes: all }\n`;

t.test('programs use the API as docs/guides/api.md describes', async (t) => {
  const directory = await temporaryDirectory(t);
  const logger = createLogger({ name: 'test', level: 'silent' });
  const { addresses, credentialsFile } = await controllerFor(t, { directory, network: '127.94.1', logger });
  const url = { 'https://shoal.example.com': `http://${addresses.http}` };
  const local = { '127.0.0.1:9897': addresses.http };
  const firstCall = procedure('Make a first call', local, 'guides/api.md');
  const shell = async (script: string, env: NodeJS.ProcessEnv, cwd = directory) => {
    const start = `cd '${cwd}'; shoal() { '${process.execPath}' '${programFile()}' "$@"; }`;
    const base = { PATH: process.env['PATH'], HOME: directory, npm_config_update_notifier: 'false' };
    return (
      await run(['bash', '-c', `${start}\n${script}`], { env: { ...base, ...env }, timeoutMs: 180_000 })
    ).stdout;
  };
  const admin = { SHOAL_CREDENTIALS: credentialsFile };
  const token = await shell(`${firstCall('api-token create')}printf %s "$token"`, admin);
  const program = { SHOAL_TOKEN: token };

  await t.test('with curl', { skip: needs('curl', 'jq', 'openssl') }, async (t) => {
    await writeFile(join(directory, 'cluster.yaml'), specOf('web'));
    const apply = procedure('Apply a spec', local, 'guides/api.md');
    const retry = procedure('Retry a change safely', local, 'guides/api.md');
    const script = firstCall('curl') + apply('spec/apply') + apply('rollout/watch') + retry('curl');
    t.match(await shell(script, { token }), /"name": "token:deploy".*\n1\nsucceeded\n.*"revision":1/s);
  });

  await t.test('with the shoal command', async (t) => {
    const server = { 'controller.example:9898': addresses.grpc };
    const script = procedure('Call from another host', server, 'guides/api.md')('shoal whoami');
    t.match(await shell(script, { token }), 'token:deploy');
  });

  await t.test('with a generated client', { skip: needs('curl', 'jq') }, async (t) => {
    // Inside the example, so that the copy finds its packages.
    await mkdir(join(example, 'dist'), { recursive: true });
    const copy = await mkdtemp(join(example, 'dist', 'copy-'));
    t.teardown(() => rm(copy, { recursive: true }));
    for (const file of ['package.json', 'tsconfig.json', 'apply.ts'])
      await cp(join(example, file), join(copy, file));
    await writeFile(join(copy, 'cluster.yaml'), specOf('shop'));
    await writeFile(
      join(copy, 'mistakes.ts'),
      `import createClient from 'openapi-fetch';
      import type { paths } from './shoal-api.js';
      // @ts-expect-error
      createClient<paths>().POST('/api/v1/api-tokens', { body: { name: 'a', role: 'root' } });
      // @ts-expect-error
      (await createClient<paths>().GET('/api/v1/status')).data?.noSuchField;`,
    );
    const script = procedure('A TypeScript client', url, 'reference/api-clients.md')('npm run build');
    t.match(await shell(script, program, copy), 'revision 2 by token:deploy');
    const env = { SHOAL_URL: `http://${addresses.http}`, SHOAL_TOKEN: program.SHOAL_TOKEN.slice(0, -1) };
    await t.rejects(shell('node dist/apply.js', env, copy), /api-token-malformed/);
  });

  await t.test('until the token is rotated and revoked', async (t) => {
    const rotated = await shell('shoal api-token rotate deploy 2>&1 && shoal api-token ls', admin);
    t.match(rotated, /^shoal_api_\S+\nValid as operator/);
    t.match(
      rotated,
      /deploy +active +operator .* never .*\nThe old value of deploy works until .* from 127\./,
    );
    t.equal(await shell('shoal api-token revoke deploy', admin), 'revoked deploy\n');
    await t.test('curl is refused', { skip: needs('curl', 'jq') }, async (t) => {
      await t.rejects(
        shell(firstCall('curl').replace('curl', 'set -o pipefail; curl -f'), { token }),
        /error: 401/,
      );
    });
  });
});
