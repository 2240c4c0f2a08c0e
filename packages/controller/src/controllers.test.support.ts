import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import type { EtcdSettings } from './base/config/store-settings.js';
import { startEtcd, type TestEtcd } from './base/etcd/etcd.test.support.js';
import { type ControllerOptions, type RunningController, startController } from './controller.js';
import { fixture, options } from './controller.test.support.js';
import { readClusterFiles, writeClusterFiles } from './recovery/backup/records.js';

/** How to start several controllers. */
export interface ControllersOptions {
  /** Default: 3. */
  readonly count?: number;
  /** Default: a new one with one member. */
  readonly etcd?: TestEtcd;
  /** Has `blueprints/`, and gets the data directories. Default: `fixture`. */
  readonly directory?: string;
  readonly config?: ControllerOptions['config'];
  readonly options?: (index: number) => ControllerOptions;
}

/** Controllers `c1`, `c2`, ... of one cluster. */
export interface TestControllers {
  readonly etcd: TestEtcd;
  readonly settings: EtcdSettings;
  /** By index, including stopped ones. */
  readonly all: RunningController[];
  /** Waits until one of them answers as the leader, and all running ones know it. */
  leader(): Promise<RunningController>;
  /** The running ones that don't lead. */
  followers(): RunningController[];
  /** Starts another controller, or a stopped one again at its addresses. */
  start(index: number, own?: ControllerOptions): Promise<RunningController>;
  /** Makes the leader step down, and returns the next. */
  changeLeader(to?: string): Promise<RunningController>;
}

/** Starts controllers in this process until the test ends. The first one leads. */
export async function startControllers(t: Test, given: ControllersOptions = {}): Promise<TestControllers> {
  const { count = 3, directory = fixture(t), etcd = await startEtcd(t) } = given;
  const settings = etcd.settings();
  const all: RunningController[] = [];
  const running = new Set<RunningController>();
  const followers = () => [...running].filter(({ isLeading }) => !isLeading);
  const leaderBut = (former?: RunningController) =>
    until('a leader', () => {
      const found = [...running].find((one) => one.isLeading && one !== former);
      return [...running].every(({ roster }) => roster?.leader()?.name === found?.config.name)
        ? found
        : undefined;
    });
  t.teardown(async () => void (await Promise.all(all.map((one) => one.stop()))));
  const start: TestControllers['start'] = async (index, own = given.options?.(index)) => {
    const name = `c${index + 1}`;
    const [dataDir, before] = [join(directory, name), all[index]?.addresses];
    if (before === undefined && all[0] !== undefined) {
      await mkdir(dataDir, { recursive: true });
      await writeClusterFiles(dataDir, await readClusterFiles(all[0].config.dataDir));
    }
    const ports = before && { http: { listen: before.http }, grpc: { listen: before.grpc } };
    const base = options(directory, { name, dataDir, store: { etcd: settings }, ...ports, ...given.config });
    // A long lease, so that a busy machine doesn't change the leader.
    const controller = await startController({
      ...base,
      electionLeaseS: 30,
      ...own,
      config: { ...base.config, ...own?.config },
    });
    const forget = () => running.delete(controller);
    all[index] = controller;
    running.add(controller);
    controller.ended?.then(forget, forget);
    return controller;
  };
  for (let index = 0; index < count; index += 1) await start(index);
  await until('all know each other', () => all.every(({ roster }) => roster?.members().length === count));
  const changeLeader = async (to?: string) => {
    const former = await leaderBut();
    former.roster?.stepDown(to);
    return leaderBut(former);
  };
  return { etcd, settings, all, leader: () => leaderBut(), followers, start, changeLeader };
}
