import t from 'tap';
import { systemClock } from '../../host/clock.js';
import { imageStep } from '../container/render-image.js';
import type { StepContext } from '../context/step-handler.js';
import type { RenderedService } from '../model/rendered.js';
import type { AttemptContext } from './attempt-context.js';
import { getReady } from './get-ready.js';
import { ServiceChange } from './service-change.js';

const reference = { registry: 'registry.example', repository: 'app', tag: '1' };
const clock = { ...systemClock, sleep: (_: number, signal?: AbortSignal) => systemClock.sleep(1, signal) };
/** podman doesn't have the image. */
const ask = (async () => ({ code: 1 })) as unknown as StepContext['ask'];

for (const purpose of ['manifest', 'facts', 'repair'] as const) {
  t.test(`other services follow the members while an image is fetched (${purpose})`, async (t) => {
    let followed = () => {};
    // The fetch goes no further than its first action.
    const keep = () =>
      new Promise<void>((_, reject) => {
        const timer = setTimeout(() => reject(new Error('nothing followed')), 10_000);
        followed = () => {
          clearTimeout(timer);
          reject(new Error('followed in time'));
        };
      });
    const ahead: AttemptContext['ahead'] = { finish: async () => {} };
    const attempt = { host: { clock }, journal: { begin: { revision: 1 } }, ahead } as AttemptContext;
    const change = new ServiceChange({ name: 'app' } as RenderedService, attempt, purpose, async () =>
      followed(),
    );
    const images: StepContext['images'] = { directory: '', keep };
    const context = { clock, signal: new AbortController().signal, images, ask } as StepContext;
    await t.rejects(getReady(imageStep(reference, {}), change, context), /followed in time/);
  });
}
