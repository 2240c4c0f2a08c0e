import { randomBytes } from 'node:crypto';
import { type AdditionState, type AdditionView, createLogger } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import type { Actor } from '../../base/callers/actor.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { Additions, type AdditionsDeps } from './additions.js';

export const ann: Actor = { name: 'ann', role: 'admin', door: 'http' };

/** Additions on a store that survives restarts. */
export interface Scene {
  additions: Additions;
  now: number;
  isPaused: boolean;
  readonly store: MemoryStore;
  readonly events: string[];
  restart(): Promise<void>;
  /** Waits until an addition has this state. Default: the first addition. */
  reaches(state: AdditionState, id?: number): Promise<AdditionView>;
  /** Confirms all host keys of the first addition, and waits for the check. */
  confirmAll(): Promise<AdditionView>;
  /** All keys and values. */
  stored(): Promise<string>;
}

/** It stops at the end of the test. */
export async function createScene(t: Test, createTools: AdditionsDeps['createTools']): Promise<Scene> {
  const store = new MemoryStore();
  const parts: AdditionsDeps = {
    store,
    createTools,
    sealingKey: randomBytes(32),
    timeline: { add: ({ text }) => scene.events.push(text) },
    logger: createLogger({ name: 'test', level: 'silent' }),
    isPaused: () => scene.isPaused,
    now: () => scene.now,
  };
  const scene: Scene = {
    additions: await Additions.open(parts),
    now: Date.now(),
    isPaused: false,
    store,
    events: [],
    async restart() {
      await scene.additions.stop();
      scene.additions = await Additions.open(parts);
      scene.additions.start();
    },
    async reaches(state, id = 1) {
      await until(`addition ${id} to be ${state}`, () => scene.additions.get(id).state === state);
      return scene.additions.get(id);
    },
    async confirmAll() {
      const confirm = (await scene.reaches('waiting')).hosts.flatMap(({ target, hostKey }) =>
        hostKey === null ? [] : [{ name: target.name, fingerprint: hostKey.fingerprint }],
      );
      await scene.additions.check({ id: 1, confirm }, ann);
      return scene.reaches('waiting');
    },
    stored: async () =>
      (await store.list('')).map(({ key, value }) => `${key} ${Buffer.from(value)}`).join('\n'),
  };
  scene.additions.start();
  t.teardown(() => scene.additions.stop());
  return scene;
}
