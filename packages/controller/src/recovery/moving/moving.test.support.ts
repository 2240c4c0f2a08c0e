import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { editYaml } from '@shoal/common';
import type { Test } from 'tap';
import type { EtcdSettings } from '../../base/config/store-settings.js';
import { type RunningController, startController } from '../../controller.js';
import { logger } from '../../controller.test.support.js';
import { migrateCluster } from '../../host-commands.js';
import type { MigrateOptions, MigrateResult } from './migrate.js';

/** A controller's configuration file and data directory. */
export interface TestHost {
  readonly configFile: string;
  readonly dataDir: string;
  configure(changes: Record<string, unknown>): Promise<void>;
  start(): Promise<RunningController>;
  migrate(to: MigrateOptions['to'], more?: Partial<MigrateOptions>): Promise<MigrateResult>;
}

/** A host as after an installation: its stopped controller has created an empty cluster. Then `etcd` is configured. */
export async function installed(
  t: Test,
  directory: string,
  name: string,
  etcd?: EtcdSettings,
): Promise<TestHost> {
  const [configFile, dataDir] = [join(directory, `${name}.yaml`), join(directory, name)];
  const host: TestHost = {
    configFile,
    dataDir,
    configure: async (changes) =>
      writeFile(configFile, editYaml(await readFile(configFile, 'utf8'), changes)),
    async start() {
      const controller = await startController({ configFile, logger, electionLeaseS: 30 });
      t.teardown(() => controller.stop());
      return controller;
    },
    migrate: (to, more) => migrateCluster({ configFile, to, by: 'ann', ...more }),
  };
  const listen = '127.20.0.1:0';
  await writeFile(configFile, '# A comment.\n', { mode: 0o640 });
  await host.configure({ name, dataDir, http: { listen }, grpc: { listen }, gossip: { listen } });
  await (await host.start()).stop();
  if (etcd !== undefined) await host.configure({ store: { etcd } });
  return host;
}
