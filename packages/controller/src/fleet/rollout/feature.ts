import type { BaseConfig } from '../../base/config/base-config.js';
import { feature } from '../../records/feature/feature.js';
import { type LookAheadDeps, lookAhead } from './look-ahead.js';
import { RevisionKeeper, type RevisionKeeperDeps } from './revision-keeper.js';

/** Removes old revisions. */
export const oldRevisions = feature({
  name: 'old revisions',
  open: (deps: Omit<RevisionKeeperDeps, 'retention'> & { readonly config: BaseConfig }) => ({
    parts: {},
    running: new RevisionKeeper({ ...deps, retention: deps.config.retention.revisions }),
  }),
});

/** Lets nodes fetch before their turn. */
export const fetchingAhead = feature({
  name: 'fetching ahead',
  open(deps: LookAheadDeps) {
    lookAhead(deps);
    return { parts: {} };
  },
});
