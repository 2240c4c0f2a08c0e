import t from 'tap';
import { type RunCommand, runCommand } from '../../host/command.js';
import { hasImage, requirePodman } from './podman.js';

const missing: RunCommand = (_, options) => runCommand(['/no/podman'], options);
const version =
  (text: string): RunCommand =>
  (_, options) =>
    runCommand(['echo', `podman version ${text}`], options);

t.test('podman must be installed, and recent enough', async (t) => {
  await t.rejects(requirePodman(missing), /podman isn't installed. Containers need podman 4.3 or later/);
  for (const old of ['3.4.4', '4.2.0'])
    await t.rejects(requirePodman(version(old)), { message: `podman ${old} is too old` });
  for (const recent of ['4.3.1', '4.10.0-dev', '5.0.0']) await t.resolves(requirePodman(version(recent)));
});

t.test('a dry run works before podman is installed', async (t) => {
  t.equal(await hasImage('localhost/shoal/app:1', missing), false);
});
