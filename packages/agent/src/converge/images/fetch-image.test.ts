import { existsSync } from 'node:fs';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import { systemClock } from '../../host/clock.js';
import type { RunCommand } from '../../host/command.js';
import { imageStep } from '../container/render-image.js';
import type { StepContext } from '../context/step-handler.js';
import { fetchImage } from './fetch-image.js';
import { ownArchitecture } from './podman.js';

const step = imageStep({ registry: 'registry.example', repository: 'app', tag: '1' }, {});

interface Host {
  /** podman has the image under its name in the registry. */
  readonly hasImage?: boolean;
  /** An agent was killed while it fetched the image. */
  readonly wasKilled?: boolean;
  /** The output of a pull that fails. */
  readonly pullLines?: readonly string[];
}

/** Resolves with podman's subcommands. The lab tests the real podman, but can't choose the moment of a crash. */
async function fetchOn(t: Test, { hasImage, wasKilled, pullLines = [] }: Host): Promise<string[]> {
  const directory = t.testdir(wasKilled ? { temporary: {} } : {});
  const asked: string[] = [];
  const answers: Record<string, string> = {
    '--version': 'podman version 4.3.1',
    info: `overlay\n${directory}`,
    inspect: `1234 linux/${ownArchitecture} 1`,
  };
  const ask: RunCommand = async ([, first = '', second = ''], { onOutput, onLine }) => {
    const name = first === 'image' ? second : first;
    asked.push(name);
    onOutput?.(Buffer.from(answers[name] ?? ''));
    const lines = name === 'pull' ? pullLines : [];
    for (const line of lines) onLine?.(line);
    const fails = name === 'pull' || (name === 'exists' && !hasImage);
    return { code: fails ? 1 : 0, signal: null, missing: false, timedOut: false, lines };
  };
  const images: StepContext['images'] = { directory, keep: async () => {} };
  const output: StepContext['output'] = () => {};
  const context = { ask, images, output, clock: systemClock, signal: new AbortController().signal };
  const fetched = fetchImage(step, context as StepContext);
  await (hasImage ? fetched : t.rejects(fetched, /pulling image .* failed/));
  t.notOk(existsSync(join(directory, 'temporary')));
  return asked;
}

t.test("an image of the host's own keeps its name", async (t) => {
  t.equal((await fetchOn(t, { hasImage: true })).at(-1), 'tag');
});

t.test(
  'an image that a killed agent pulled loses its name, so that the cleanup frees its space',
  async (t) => {
    t.same((await fetchOn(t, { hasImage: true, wasKilled: true })).slice(-2), ['tag', 'untag']);
  },
);

const refused = 'Error: connection refused';

t.test("a pull that got no layer leaves the layers of others' pulls alone", async (t) => {
  t.equal((await fetchOn(t, { pullLines: [refused] })).at(-1), 'pull');
});

t.test('the layers of a failed pull are removed', async (t) => {
  t.equal((await fetchOn(t, { pullLines: ['Copying blob sha256:12', refused] })).at(-1), 'images');
});

t.test("the layers of a killed agent's pull are removed if the next one fails", async (t) => {
  t.equal((await fetchOn(t, { wasKilled: true, pullLines: [refused] })).at(-1), 'images');
});
