import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { startKeycloak } from '../../cluster/keycloak.js';

// On loopback, without hosts.

t.setTimeout(900_000);
const root = join(import.meta.dirname, '../../../../..');

t.test('realms change in a real Keycloak', { skip: needs('python3'), timeout: 900_000 }, async (t) => {
  const { url, clientSecret } = await startKeycloak(t, '127.115.0.4');
  const words = [
    '-B',
    join(root, 'test/lab/cluster/keycloak-realms.py'),
    url,
    '26.7.3',
    clientSecret,
    '--verbose',
  ];
  const env = { PYTHONPATH: join(root, 'blueprints/keycloak/program') };
  // Not synchronously: Keycloak would block when nobody reads its log.
  const { stderr } = await promisify(execFile)('/usr/bin/python3', words, { env });
  t.comment(stderr);
  t.match(stderr, /\nOK\n$/);
});
