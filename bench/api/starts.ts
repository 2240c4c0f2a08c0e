import { execFileSync } from 'node:child_process';
import { copyFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { builtinBlueprintsDir } from '@shoal/common';
import { build, type Plugin } from 'esbuild';
import { installDirectory, root } from '../shared/installed.js';
import { median } from '../shared/report.js';

/** Replaces the typed methods, health and reflection with one method each that does nothing. */
const withoutTypedApi: Plugin = {
  name: 'without-typed-api',
  setup: ({ onLoad }) =>
    onLoad({ filter: /serve\/typed\/(typed-transport|health|reflection)\.js$/ }, () => ({
      contents: `const none = (path) => ({ definition: { none: { path } }, handlers: { none() {} } });
        export const [healthService, reflectionService] = [() => none('/a/a'), () => none('/b/b')];
        export class TypedTransport {
          definition = none('/c/c').definition;
          service = () => none('/c/c');
          interceptor = () => (_method, call) => call;
        }`,
    })),
};

/** Prints the ms of processor time from the start of the process until the controller serves. */
const program = `const any = { listen: '127.0.0.1:0' };
  const config = { dataDir: process.argv[2], http: any, grpc: any, gossip: any, log: { level: 'silent' } };
  require(process.argv[1]).startController({ config }).then((controller) => {
    const { user, system } = process.cpuUsage();
    console.log((user + system) / 1000);
    return controller.stop();
  });`;

/** The median ms for a start of the bundled controller, with the typed API and without it. */
export async function measureStarts(trials: number): Promise<[number, number]> {
  const directory = await installDirectory();
  try {
    const bundles = [join(directory, 'with.cjs'), join(directory, 'without.cjs')] as const;
    for (const outfile of bundles) {
      await build({
        entryPoints: [join(root, 'packages/controller/dist/index.js')],
        outfile,
        bundle: true,
        platform: 'node',
        minifyWhitespace: true,
        external: ['lmdb'],
        plugins: outfile === bundles[0] ? [] : [withoutTypedApi],
        define: {
          'import.meta.url': '__url',
          'import.meta.dirname': '__dirname',
          'import.meta.filename': '__filename',
        },
        banner: { js: 'const __url = require("node:url").pathToFileURL(__filename).href;' },
      });
    }
    const keys = 'trusted-license-keys.json';
    await copyFile(join(root, 'packages/common', keys), join(directory, keys));
    const env = { SHOAL_BLUEPRINTS: builtinBlueprintsDir() };
    const start = (bundle: string): number =>
      Number(
        execFileSync(process.execPath, ['-e', program, bundle, join(directory, 'data')], {
          env,
          encoding: 'utf8',
        }),
      );
    // The first start creates the cluster.
    start(bundles[0]);
    const rounds = Array.from({ length: trials }, () => [start(bundles[0]), start(bundles[1])] as const);
    return [median(rounds.map(([ms]) => ms)), median(rounds.map(([, ms]) => ms))];
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
