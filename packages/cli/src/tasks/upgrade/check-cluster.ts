import {
  leavesPrivateNetwork,
  paramLayers,
  parseSpecAsync,
  plainSecrets,
  ShoalError,
  type UpgradeStep,
} from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import { clusterSteps, skippedRelease } from './cluster-steps.js';

/** For a cluster that has no spec yet, or a blueprint that only revisions have. */
function absent(thrown: unknown): undefined {
  if (ShoalError.from(thrown).code !== 'not_found') throw thrown;
}

/** The steps of an upgrade to this version. It changes nothing, and only uses operations of the previous release. */
export async function checkCluster(client: ControllerClient): Promise<UpgradeStep[]> {
  const skipped = skippedRelease((await client.call('upgrade.get', {})).controller);
  if (skipped) return [skipped];
  const [{ blueprints }, newest, { defaults }, network, { tokens }, alerts, { services }, { drifts }] =
    await Promise.all([
      client.call('blueprint.list', {}),
      client.call('revision.get', {}).catch(absent),
      client.call('setting.list-defaults', {}),
      client.call('network.get', {}),
      client.call('token.list', {}),
      client.call('setting.get', { name: 'alerts' }),
      client.call('service.list', {}),
      client.call('drift.list', {}),
    ]);
  const { notices } = await client.call('status.get', {});
  const spec = newest ? await parseSpecAsync(newest.spec, `revision ${newest.number}`) : { services: {} };
  const definitions = new Map(Object.entries(spec.services));
  const builtin = blueprints
    .filter(({ source }) => source === 'built-in')
    .flatMap(({ name: blueprint, version, usedBy }) =>
      usedBy.flatMap((service) => {
        const definition = definitions.get(service);
        return definition ? { service, definition, blueprint, version } : [];
      }),
    );
  const withPlainSecrets: string[] = [];
  for (const { name, version, usedBy } of blueprints.filter((one) => one.usedBy.length > 0)) {
    const found = await client.call('blueprint.get', { name: `${name}@${version}` }).catch(absent);
    for (const [service, definition] of definitions) {
      const layers = usedBy.includes(service) ? paramLayers(definition) : [];
      if (found && layers.some(({ params }) => plainSecrets(found.blueprint, params).length > 0))
        withPlainSecrets.push(service);
    }
  }
  const receivers = alerts.fixed['receivers'] ?? alerts.settings['receivers'];
  return clusterSteps({
    spec,
    builtin,
    missingDefaults: defaults.filter(({ state }) => state === 'off'),
    needsTunnel: !network.isEncrypted && leavesPrivateNetwork(network.nodes),
    hasPrivateAddresses: network.nodes.some(({ privateAddress }) => privateAddress !== ''),
    stopped: services.filter(({ members }) => members['stopped']).map(({ name }) => name),
    drifted: [...new Set(drifts.map(({ service }) => service))],
    orphanedTokens: notices.flatMap(({ code, subject }) =>
      code === 'api-token-orphaned' ? subject.name.replace(/^token:/, '') : [],
    ),
    withPlainSecrets,
    hasJoinToken: tokens.some((token) => token.state === 'active' && token.for === undefined),
    hasAlertReceivers: Array.isArray(receivers) && receivers.length > 0,
  });
}
