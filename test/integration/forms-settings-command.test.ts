import { createLogger } from '@shoal/common';
import { programFile } from '@shoal/common/testing/program';
import t from 'tap';
import { controllerFor } from '../controller.js';
import { temporaryDirectory } from '../demo.js';
import { procedure } from '../lab/cluster/procedure.js';
import { run } from '../lab/machine/command.js';

t.test('shoal settings works as documented, and what it shows can be set again', async (t) => {
  const directory = await temporaryDirectory(t);
  const logger = createLogger({ name: 'test', level: 'silent' });
  const { credentialsFile } = await controllerFor(t, { directory, network: '127.94.7', logger });
  const env = { PATH: process.env['PATH'], HOME: directory, SHOAL_CREDENTIALS: credentialsFile };
  const block = procedure(
    'Settings without a restart',
    { 'https://chat.example.com': 'http://127.94.7.2:9' },
    'reference/configuration-controller.md',
  );
  const script = block('shoal settings').replace('show alerts', 'show alerts | shoal settings set alerts -');
  const start = `set -e -o pipefail; shoal() { '${process.execPath}' '${programFile()}' "$@"; }`;
  const { stdout } = await run(['bash', '-c', `${start}\n${script}`], { env, timeoutMs: 180_000 });
  t.match(stdout, /^(receivers:\n {2}- webhook:\n +sealed: \S+\n +host: 127\.94\.7\.2:9\n)\1\{\}\n$/);
});
