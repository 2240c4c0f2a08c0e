import type { Store } from '../../base/store/store.js';
import { giveAccountIds } from './account-ids.js';
import { giveAuditResults } from './audit-results.js';
import { nameFailedNodes } from './failed-nodes.js';
import { giveFailuresCodes, rewordGitAdvice } from './failure-codes.js';
import { keepPublicAddresses } from './private-addresses.js';
import { completeReports } from './reports.js';
import { completeRevisions } from './revisions.js';
import { completeRollouts } from './rollouts.js';
import { targetServices } from './targets.js';
import { giveTokensOwners } from './token-owners.js';
import { giveUsersIds } from './user-ids.js';

/**
 * Converts stored data. It must be safe to repeat, because an interrupted conversion starts again. It must also
 * accept missing keys, because a node's copy of the state has only some (see `readSnapshot`).
 */
export type Migration = (store: Store) => Promise<void>;

/** A migration, and the first format that doesn't need it. */
export type Step = readonly [format: number, migrate: Migration];

/**
 * All migrations, in the order in which they run. The last one has the format of this version. The releases up to
 * 0.4.0 recorded their formats 2 to 5 all as 2, so the steps to format 6 accept each of them.
 */
export const chain: readonly Step[] = [
  [2, giveUsersIds],
  [6, keepPublicAddresses],
  [6, giveAuditResults],
  [6, giveAccountIds],
  [6, giveTokensOwners],
  [6, completeReports],
  [6, completeRevisions],
  [6, completeRollouts],
  [6, targetServices],
  [6, nameFailedNodes],
  [6, giveFailuresCodes],
  [6, rewordGitAdvice],
];
