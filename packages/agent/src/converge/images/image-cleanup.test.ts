import { createLogger } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { systemClock } from '../../host/clock.js';
import type { RunCommand } from '../../host/command.js';
import { convergePaths } from '../context/paths.js';
import { StateFile } from '../model/state-file.js';
import { ImageCleanup } from './image-cleanup.js';
import { imageGraceMs, withFetched } from './kept-images.js';

function host(t: Test) {
  const paths = convergePaths(t.testdir({ converge: {} }));
  const state = new StateFile(paths.state);
  const removed: string[] = [];
  const sleeps: number[] = [];
  const run: RunCommand = async (command) => {
    removed.push(command.at(-1) ?? '');
    return {
      code: command.includes('busy') ? 2 : 0,
      signal: null,
      missing: false,
      timedOut: false,
      lines: [],
    };
  };
  const sleep = (ms: number, signal?: AbortSignal) => {
    sleeps.push(ms);
    return systemClock.sleep(ms, signal);
  };
  const stop = new AbortController();
  t.teardown(() => stop.abort());
  const cleanup: ImageCleanup = new ImageCleanup({
    host: { paths, state, run, clock: { ...systemClock, now: () => 2 * imageGraceMs, sleep } },
    enqueue: (job) => void job().then(() => cleanup.update(false)),
    stopping: stop.signal,
    logger: createLogger({ name: 'test', level: 'silent' }),
  });
  return { cleanup, state, removed, sleeps };
}

t.test('a host without containers gets no timer and no command', async (t) => {
  const { cleanup, state, removed, sleeps } = host(t);
  await cleanup.update(false);
  t.same([removed, sleeps, state.current.images], [[], [], undefined]);
});

t.test('old images are removed, and one that a container uses is tried again a day later', async (t) => {
  const { cleanup, state, removed, sleeps } = host(t);
  await state.update({ images: withFetched(withFetched([], 'web', 'busy', 0), 'web', 'old', 0) });
  await cleanup.update(false);
  await until('the next timer', () => sleeps.at(-1) === imageGraceMs);
  await state.load();
  t.same(removed, ['busy', 'old']);
  t.same(
    state.current.images?.map(({ name }) => name),
    ['busy'],
  );
});
