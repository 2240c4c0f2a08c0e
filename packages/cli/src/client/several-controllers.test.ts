import { createHash } from 'node:crypto';
import { onlyReads } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { startControllers } from '@shoal/controller/testing/controllers';
import t from 'tap';
import { commitOnce } from '../commands/changes/commit-once.js';
import { connect } from './client.js';
import { findCredentials, parseCredentials } from './credentials.js';

t.setTimeout(300_000);

t.test('admin-credentials.json outlives its controller, and a lost commit happens once', async (t) => {
  const controllers = await startControllers(t);
  const first = await controllers.leader();
  const read = () => findCredentials(first.credentialsFile);
  await until('the file to list the others', async () => (await read()).otherControllers?.length === 2);
  const credentials = await read();
  const invalid = { code: 'invalid_input', reason: 'credentials-invalid' };
  t.throws(() => connect({ ...credentials, keyPem: credentials.keyPem.slice(0, 80) }), invalid);
  for (const otherControllers of [null, 'c2', ['c2'], [[2]]])
    t.throws(() => parseCredentials(JSON.stringify({ ...credentials, otherControllers }), 'file'), invalid);
  const client = connect(credentials);
  t.teardown(() => client.close());
  const tooOld = { name: 'ShoalError', message: /^The controller is too old/, hint: /shoal upgrade/ };
  await t.rejects(client.call('later.get' as 'status.get', {}), tooOld, 'an operation of a later release');

  for (const [index, isCommitted] of [true, false].entries()) {
    const { specChanges } = (await controllers.leader()).parts;
    const apply = specChanges.apply.bind(specChanges);
    specChanges.apply = async (...request) => {
      if (isCommitted) await apply(...request);
      await controllers.changeLeader(`c${index + 2}`);
      return new Promise(() => undefined);
    };
    const spec = `cluster: shoal\nservices: {}\n# ${index}\n`;
    const notes: string[] = [];
    const applied = await commitOnce({ note: (text) => notes.push(text) }, client, {
      send: () => client.call('spec.apply', { spec }),
      specHash: async () => createHash('sha256').update(spec).digest('hex'),
    });
    t.has(applied, { revision: index + 1, changed: true });
    t.match(notes.at(-1), isCommitted ? 'Checking whether' : 'Sending it again');
  }

  const { specChanges } = (await controllers.leader()).parts;
  const never = () => new Promise(() => undefined);
  Object.assign(specChanges, { apply: never, edit: never });
  const impatient = connect(credentials, { timeoutMs: 3000 });
  t.teardown(() => impatient.close());
  await until('a connection', () => impatient.call('whoami.get', {}).then(Boolean, () => false));
  await Promise.all([
    t.rejects(impatient.call('spec.apply', { spec: 'services: {}' }), {
      reason: 'change-timeout',
      message: /within 3s. The change may have been committed/,
      hint: /shoal revision ls/,
    }),
    t.rejects(
      impatient.call('spec.edit', { edits: [] }),
      { message: /^Deadline exceeded/ },
      'a read commits nothing',
    ),
  ]);

  await first.stop();
  t.equal((await client.call('revision.list', {})).revisions.length, 2);
  const { operations } = await client.call('operations.list', {});
  const repeated = operations.filter(({ name, http }) => onlyReads(name) && !http.startsWith('GET'));
  t.same(
    repeated.map(({ name }) => name),
    [
      'license.preview',
      'adoption.plan',
      'account.cli-login.get',
      'spec.edit',
      'spec.plan',
      'spec.preview',
      'system-update.plan',
      'release.plan',
      'release.plan-update',
    ],
    'no change is named like a read',
  );
  t.same(
    operations.filter(
      ({ name, http }) => http.startsWith('GET') && !onlyReads(name) && !/watch|follow/.test(name),
    ),
    [],
    'and no read like a change',
  );
});
