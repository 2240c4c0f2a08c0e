import { counts } from './changes/counts/feature.js';
import { databases } from './changes/databases/feature.js';
import { ephemeralNodes } from './changes/ephemeral/feature.js';
import { git } from './changes/git/feature.js';
import { images } from './changes/images/feature.js';
import { releases } from './changes/releases/feature.js';
import { routes } from './changes/routes/feature.js';
import { uploads } from './changes/uploads/feature.js';
import { acme } from './edge/acme/feature.js';
import { bans } from './edge/bans/feature.js';
import { certificates } from './edge/certificates/feature.js';
import { consumers } from './edge/consumers/feature.js';
import { underAttack } from './edge/under-attack/feature.js';
import type { FeatureContext } from './feature-context.js';
import { firewall } from './fleet/firewall/feature.js';
import { gossipKeys } from './fleet/gossip-keys/feature.js';
import { signingKeys } from './fleet/key-rotation/feature.js';
import { license } from './fleet/license/feature.js';
import { network } from './fleet/network/feature.js';
import { fetchingAhead, oldRevisions } from './fleet/rollout/feature.js';
import { alerts } from './observe/alerts/feature.js';
import { exporting } from './observe/export/feature.js';
import { overload } from './observe/overload/feature.js';
import { watch } from './observe/watch/feature.js';
import { access } from './people/access/feature.js';
import { apiTokens } from './people/api-tokens/feature.js';
import { cliLogin } from './people/cli-login/feature.js';
import { secondFactor } from './people/second-factor/feature.js';
import { sso } from './people/sso/feature.js';
import { audit } from './records/audit/feature.js';
import { blueprints } from './records/blueprints/feature.js';
import { FeatureList } from './records/feature/feature-list.js';
import type { AnyOperation } from './records/feature/rows.js';
import { idempotency } from './records/idempotency/feature.js';
import { storedSettings } from './records/settings/feature.js';
import { secrets } from './records/vault/feature.js';
import { backups } from './recovery/backup/feature.js';
import { drills } from './recovery/drills/feature.js';
import { recovery } from './recovery/feature.js';
import { controllerChanges } from './recovery/moving/feature.js';
import type { CoreOperationDeps } from './serve/operations/deps.js';
import { coreRows, createTable } from './serve/operations/table.js';
import { additions } from './upkeep/additions/feature.js';
import { adoptions } from './upkeep/adoption/feature.js';
import { hostChecks } from './upkeep/host-check/feature.js';
import { maintenance } from './upkeep/maintenance/feature.js';
import { names } from './upkeep/names/feature.js';
import { packages } from './upkeep/packages/feature.js';
import { restarts } from './upkeep/restarts/feature.js';
import { serviceControl } from './upkeep/service-control/feature.js';
import { systemUpdates } from './upkeep/system-update/feature.js';
import { tasks } from './upkeep/tasks/feature.js';
import { upgrades } from './upkeep/upgrade/feature.js';

/** All features. They open in this order for each term of a leader, and stop in reverse. */
export const features = new FeatureList<FeatureContext>()
  .add(audit)
  .add(idempotency)
  .add(storedSettings)
  .add(recovery)
  .add(secrets)
  .add(blueprints)
  .add(license)
  .add(gossipKeys)
  .add(network)
  .add(firewall)
  .add(counts)
  .add(ephemeralNodes)
  .add(watch)
  .add(oldRevisions)
  .add(fetchingAhead)
  .add(maintenance)
  .add(systemUpdates)
  .add(serviceControl)
  .add(restarts)
  .add(tasks)
  .add(databases)
  .add(backups)
  .add(drills)
  .add(controllerChanges)
  .add(packages)
  .add(images)
  .add(uploads)
  .add(releases)
  .add(upgrades)
  .add(access)
  .add(sso)
  .add(secondFactor)
  .add(cliLogin)
  .add(apiTokens)
  .add(acme)
  .add(certificates)
  .add(signingKeys)
  .add(underAttack)
  .add(bans)
  .add(consumers)
  .add(routes)
  .add(additions)
  .add(hostChecks)
  .add(adoptions)
  .add(git)
  .add(exporting)
  .add(alerts)
  .add(overload)
  // Stops first: a rename that waits for its node holds the queue, which others wait for when they stop.
  .add(names);

type Types = NonNullable<typeof features.types>;

/** Everything that a leader works with. */
export type FeatureModules = Types['all'];
/** The features' settings, as written and as read. */
export type FeatureFile = Types['file'];
export type FeatureConfig = Types['config'];
/** What all operations work with. */
export type AllOperationDeps = CoreOperationDeps & Types['operationDeps'];

/** All operations of the controller. */
export const operations: readonly AnyOperation<AllOperationDeps>[] = createTable<AllOperationDeps>(
  { ...coreRows, ...features.operations },
  (parts, reach) => features.scoped(parts, reach),
);
