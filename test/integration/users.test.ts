import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { createKeyAndCsr, createLogger } from '@shoal/common';
import { programFile } from '@shoal/common/testing/program';
import { startController } from '@shoal/controller';
import t from 'tap';

const password = 'correct horse battery';

t.test('users and their sessions are managed on the command line', async (t) => {
  const free = { listen: '127.0.0.1:0' };
  const controller = await startController({
    config: { dataDir: t.testdir(), http: free, grpc: free, gossip: free },
    logger: createLogger({ name: 'test', level: 'silent' }),
  });
  t.teardown(() => controller.stop());
  const shoal = (line: string, credentials = controller.credentialsFile, input = '') =>
    new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
      const args = [programFile(), '--credentials', credentials, ...line.split(' ')];
      execFile(process.execPath, args, (error, stdout, stderr) => {
        resolve({ code: error?.code ?? 0, stdout, stderr });
      }).stdin?.end(input);
    });
  const post = async (path: string, body: object) => {
    const headers = { 'content-type': 'application/json', 'x-shoal-csrf': '1' };
    const url = `http://${controller.addresses.http}/api/v1/${path}`;
    return (await fetch(url, { method: 'POST', headers, body: JSON.stringify(body) })).status;
  };

  const added = await shoal('user add Zoë --role operator --site berlin,paris --service web');
  t.match(added.stderr, 'the cluster has no location berlin yet');
  const invitation = { token: new URL(added.stdout).hash.slice(1), password };
  t.same([await post('invitation', invitation), await post('invitation', invitation)], [200, 403]);
  t.equal(await post('login', { name: 'zoë', password }), 200);
  t.match((await shoal('user ls')).stdout, /Zoë +operator +locations berlin, paris; service web +active/);
  t.match((await shoal('session ls --all')).stdout, /Zoë +browser +node +127.0.0.1/);

  const own = `${controller.credentialsFile}.own`;
  const { keyPem, csrPem } = await createKeyAndCsr();
  const user = await controller.parts.users.require('zoë');
  const { certificatePem } = await controller.parts.cliLogins.issue(user, {
    csrPem,
    client: '',
    address: '',
  });
  const cluster = JSON.parse(await readFile(controller.credentialsFile, 'utf8'));
  await writeFile(own, JSON.stringify({ ...cluster, certificatePem, keyPem }));
  t.match((await shoal('session ls', own)).stdout, /Zoë +cli .* this session/);
  t.equal((await shoal('session end --others', own, `${password}\n`)).stdout, 'ended 1 session\n');

  t.match(await shoal('session end'), { code: 2, stderr: 'exactly one of' });
  t.equal((await shoal('session end --user zoë')).stdout, 'ended 1 session\n');
  t.match(await shoal('user set-role zoë operator --site='), {
    code: 2,
    stderr: 'empty or invalid location',
  });
  t.match(
    (await shoal('user set-role zoë viewer --site paris --service web --replace-scope')).stdout,
    /paris.*web/,
  );
  t.match((await shoal('user set-role zoë operator --site berlin')).stdout, /berlin.*web/);
  t.match((await shoal('user disable zoë')).stdout, 'disabled Zoë');
  t.match((await shoal('user enable zoë')).stdout, 'enabled Zoë');
  t.match((await shoal('user set-role zoë admin')).stdout, 'Zoë is now admin');
  t.match(await shoal('user rm zoë --yes'), { code: 5, stderr: 'is the last admin' });
  t.match(await shoal('user reset-password zoë'), {
    stdout: '/invitation#',
    stderr: 'keep the old password',
  });
  t.match((await shoal('events --kind user')).stdout, 'admin invited Zoë as operator');
});
