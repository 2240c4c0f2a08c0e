import { hostname } from 'node:os';
import { join } from 'node:path';
import { formatAddress, lockHolder, parseAddress } from '@shoal/common';
import type { ControllerConfig, EtcdReport } from '@shoal/controller';
import { waitWhileStarting } from '../../client/starting-controller.js';
import { type Check, type Examination, failed, ok, problem, warning } from './check.js';
import { noticeCheck } from './examine-cluster.js';
import { checkDataDirectory, checkSecretFiles } from './files.js';
import { checkFirewall, ownInbound } from './firewall.js';
import { accepts, checkPort } from './ports.js';
import { secretFiles } from './secrets.js';

/** The checks of a controller, and where it keeps the administrator's credentials. */
export interface ExaminedController extends Examination {
  readonly credentialsFile?: string;
}

/** Checks the controller with this configuration file, whether or not it runs. */
export async function examineController(configFile: string): Promise<ExaminedController> {
  const { readControllerConfig } = await import('@shoal/controller');
  // `fixed` repeats settings as they were written, with their secrets and files.
  const { fixed: _, ...config } = await readControllerConfig({ configFile, env: process.env });
  const { dataDir, grpc } = config;
  await waitWhileStarting(() => listens(config));
  const pid = await lockHolder(dataDir);
  const runs = pid !== undefined;
  const { etcd, storeChecks } = await checkStore(config);
  // Only the leader takes part in the gossip.
  const follows = runs && config.store?.etcd !== undefined && etcd?.leader !== (config.name ?? hostname());
  const ports = (['grpc', 'http', 'gossip'] as const).filter((key) => key !== 'gossip' || !follows);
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
    storeChecks,
    ...ports.map((key) => checkPort(`${key}.listen`, config[key].listen, runs)),
    ...(runs ? grpc.advertise : []).map((address) => checkAdvertised(address, grpc.listen)),
    checkFirewall(
      [...ownInbound('grpc', grpc.listen), ...ownInbound('gossip', config.gossip.listen)],
      parseAddress(grpc.advertise[0] ?? grpc.listen, 0).host,
    ),
  ]);
  return {
    scope: 'controller',
    checks: checks.flat(),
    details: { config, etcd },
    credentialsFile: join(dataDir, 'admin-credentials.json'),
  };
}

async function listens({ grpc, http, gossip, store }: ControllerConfig): Promise<boolean> {
  const ports = store?.etcd === undefined ? [grpc, http, gossip] : [grpc, http];
  return (await Promise.all(ports.map(({ listen }) => accepts(listen)))).every(Boolean);
}

async function checkStore(config: ControllerConfig): Promise<{ etcd?: EtcdReport; storeChecks: Check[] }> {
  const { examineStore } = await import('@shoal/controller');
  try {
    const etcd = await examineStore(config);
    if (etcd === undefined) return { storeChecks: [] };
    const { prefix, members, notices } = etcd;
    const reached = `${members.filter(({ reachable }) => reachable).length} of ${members.length}`;
    const found = ok(
      'store',
      `The cluster is in etcd under ${prefix}, and this host reaches ${reached} endpoints`,
    );
    return {
      etcd,
      storeChecks: [found, ...notices.map((notice): Check => ({ ...noticeCheck(notice), topic: 'store' }))],
    };
  } catch (thrown) {
    return { storeChecks: [failed('store', thrown, 'Check dataDir and store.etcd in controller.yaml')] };
  }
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
