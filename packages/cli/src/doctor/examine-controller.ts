import { join } from 'node:path';
import { formatAddress, lockHolder, parseAddress } from '@shoal/common';
import { type Check, type Examination, ok, problem, warning } from './check.js';
import { checkDataDirectory, checkSecretFiles } from './files.js';
import { accepts, checkPort } from './ports.js';
import { secretFiles } from './secrets.js';

/** The checks of a controller, and where it keeps the administrator's credentials. */
export interface ExaminedController extends Examination {
  readonly credentialsFile?: string;
}

/** Checks the controller with this configuration file, whether or not it runs. */
export async function examineController(configFile: string): Promise<ExaminedController> {
  const { readControllerConfig } = await import('@shoal/controller');
  const config = await readControllerConfig({ configFile, env: process.env });
  const { dataDir, grpc } = config;
  const pid = await lockHolder(dataDir);
  const runs = pid !== undefined;
  const checks = await Promise.all([
    ok('configuration', `${configFile} is valid`),
    runs
      ? ok('process', `The controller is running (pid ${pid})`)
      : problem(
          'process',
          "The controller isn't running",
          'Run `systemctl restart shoal-controller`. See its log: journalctl -u shoal-controller',
        ),
    checkDataDirectory(dataDir),
    checkSecretFiles(secretFiles(config)),
    ...(['grpc', 'http', 'gossip'] as const).map((key) =>
      checkPort(`${key}.listen`, config[key].listen, runs),
    ),
    ...(runs ? grpc.advertise : []).map((address) => checkAdvertised(address, grpc.listen)),
  ]);
  return {
    scope: 'controller',
    checks: checks.flat(),
    details: { config },
    credentialsFile: join(dataDir, 'admin-credentials.json'),
  };
}

/** Only a warning, because a host behind address translation may not reach its own public address. */
async function checkAdvertised(advertised: string, listen: string): Promise<Check> {
  const address = formatAddress(parseAddress(advertised, parseAddress(listen).port));
  if (await accepts(address)) return ok('address', `grpc.advertise ${address} accepts connections`);
  return warning(
    'address',
    `grpc.advertise ${address} can't be reached from this host`,
    'Correct it, unless nodes can reach it',
  );
}
