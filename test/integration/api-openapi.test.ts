import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createLogger } from '@shoal/common';
import { installed, needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { programFile } from '@shoal/common/testing/program';
import t from 'tap';
import { controllerFor } from '../controller.js';
import { temporaryDirectory } from '../demo.js';
import { run } from '../lab/machine/command.js';

const script = `
import os
from shoal_controller_client import AuthenticatedClient
from shoal_controller_client.api.gossip_key import gossip_key_list

client = AuthenticatedClient(os.environ["SHOAL_URL"], token=os.environ["SHOAL_TOKEN"])
print(*[key.state for key in gossip_key_list.sync(client=client).keys])
`;

const skip = needs('python-clients');

t.test('openapi-python-client generates a working client without warnings', { skip }, async (t) => {
  const directory = await temporaryDirectory(t);
  const logger = createLogger({ name: 'test', level: 'silent' });
  const network = await ownNetwork('127.94');
  const { addresses, credentialsFile } = await controllerFor(t, { directory, network, logger });
  const create = ['api-token', 'create', 'reader', '--role', 'viewer', '--credentials', credentialsFile];
  const token = (await run([process.execPath, programFile(), ...create])).stdout.trim();
  const url = `http://${addresses.http}`;
  const response = await fetch(`${url}/api/v1/openapi.json`, {
    headers: { authorization: `Bearer ${token}` },
  });
  const [document, client] = [join(directory, 'openapi.json'), join(directory, 'client')];
  await writeFile(document, await response.text());

  const { python } = installed<{ python: string }>('python-clients');
  const env = { PATH: dirname(python), PYTHONPATH: client, SHOAL_URL: url, SHOAL_TOKEN: token };
  const generate = ['generate', '--fail-on-warning', '--path', document, '--output-path', client];
  const { stderr } = await run(['openapi-python-client', ...generate], { env, timeoutMs: 240_000 });
  t.equal(stderr, '');
  t.equal((await run([python, '-c', script], { env, timeoutMs: 120_000 })).stdout, 'primary\n');
});
