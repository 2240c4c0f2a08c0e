import type { Integer } from '../../base/numbers.js';
import type { ReleaseList, RestorePlan } from '../views/release-views.js';
import type { ApplyResult, Plan } from '../views/revision-views.js';
import type { BlueprintUpdates } from '../views/upgrade-views.js';
import type { CommitOptions, MigrationOptions, Name, RevisionNumber, WayBackOptions } from './inputs.js';

type OfService = {
  /** @pattern ^[a-z][a-z0-9-]{0,62}$ */
  service: string;
};

type RestoreTarget = OfService & {
  /** Any revision that has the service. Default: its previous release, unless its last change was rolled back already. */
  revision?: RevisionNumber;
};

type SomeServices = {
  /** Default: all in the caller's scope. @maxItems 10000 */
  services?: readonly Name[];
};

/** The releases of one service. Other services stay as they are. */
export interface ReleaseOperations {
  'release.list': {
    input: OfService & {
      /** @minimum 1 @maximum 100 @default 20 */
      limit?: Integer;
      /** Only releases before this revision: `next` of the last answer. */
      before?: RevisionNumber;
    };
    output: ReleaseList;
  };
  'release.deploy': {
    input: OfService &
      CommitOptions &
      MigrationOptions & {
        /** The reference from `upload.add`. Without it, the service gets the image that its tag names now. @maxLength 200 */
        upload?: string;
      };
    output: ApplyResult;
  };
  /** What `release.restore` would do. */
  'release.plan': { input: RestoreTarget; output: RestorePlan };
  /** Secrets and blueprints that other services use too keep their current version. */
  'release.restore': {
    input: RestoreTarget & CommitOptions & WayBackOptions;
    output: ApplyResult;
  };
  'release.list-updates': { input: SomeServices; output: BlueprintUpdates };
  /** What `release.update` would do, with a dry run on the nodes. */
  'release.plan-update': { input: SomeServices; output: Plan };
  /** Their secrets and images stay as they are, and a followed Git branch isn't paused. */
  'release.update': {
    input: SomeServices &
      CommitOptions & {
        /** First back up the databases that have a repository. Nothing is updated if that fails, or if the caller disconnects meanwhile. @default true */
        backup?: boolean;
        /** Accept the plan's losses, such as clients that a new default locks out. */
        confirmed?: boolean;
      };
    output: ApplyResult;
  };
}
