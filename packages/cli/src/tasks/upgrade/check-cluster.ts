import { parseSpecAsync, ShoalError, type UpgradeStep, withKind } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import { clusterSteps } from './cluster-steps.js';

/** For what a cluster doesn't have, or an older controller doesn't know. */
function absent(thrown: unknown): undefined {
  const { code, reason } = ShoalError.from(thrown);
  if (code !== 'not_found' && reason !== 'operation-unknown') throw thrown;
}

/** The steps of an upgrade to this version. It changes nothing, and only uses operations that version 0.2 has. */
export async function checkCluster(client: ControllerClient): Promise<UpgradeStep[]> {
  const [{ controller: from }, { blueprints }, newest, first, git] = await Promise.all([
    client.call('upgrade.get', {}),
    client.call('blueprint.list', {}),
    client.call('revision.get', {}).catch(absent),
    client.call('revision.get', { number: 1 }).catch(absent),
    client.call('git.get', {}).catch(absent),
  ]);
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
  const copies: string[] = [];
  for (const { name, version, source, usedBy } of blueprints) {
    if (source === 'built-in' || usedBy.length === 0) continue;
    const { blueprint } = await client.call('blueprint.get', { name: `${name}@${version}` });
    if (withKind(blueprint) !== blueprint) copies.push(...usedBy);
  }
  // Retention may have removed the first revision.
  const isFromFirstVersion = first?.summary === undefined;
  return clusterSteps({ from, spec, builtin, copies, isFromFirstVersion, followsGit: Boolean(git?.source) });
}
