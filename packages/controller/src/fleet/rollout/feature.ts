import type { BaseConfig } from '../../base/config/base-config.js';
import { feature } from '../../records/feature/feature.js';
import { type LookAheadComponents, lookAhead } from './look-ahead.js';
import { RevisionKeeper, type RevisionKeeperComponents } from './revision-keeper.js';

/** Removes old revisions. */
export const oldRevisions = feature({
  name: 'old revisions',
  open: (needs: Omit<RevisionKeeperComponents, 'retention'> & { readonly config: BaseConfig }) => ({
    parts: {},
    running: new RevisionKeeper({ ...needs, retention: needs.config.retention.revisions }),
  }),
});

/** Lets nodes fetch before their turn. */
export const fetchingAhead = feature({
  name: 'fetching ahead',
  open(needs: LookAheadComponents) {
    lookAhead(needs);
    return { parts: {} };
  },
});
