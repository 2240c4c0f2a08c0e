import { memoizeByIdentity } from '../../base/memoize.js';
import type { ManifestService } from '../manifest/manifest.js';
import { contentHash } from '../manifest/manifest-content.js';
import { usesVariable } from '../template/uses-variable.js';

/** The HTTP-01 challenges that load balancers answer: the template variable `acme`. */
export interface Challenges {
  /** Of the ACME account's key (RFC 7638). */
  readonly thumbprint: string;
  readonly hosts: readonly string[];
}

/** Identifies challenges in reports. Empty if there is nothing to answer. */
export function challengesDigest(challenges: Challenges | undefined): string {
  if (challenges === undefined || challenges.hosts.length === 0) return '';
  return contentHash([challenges.thumbprint, ...challenges.hosts.toSorted()].join(' ')).slice(0, 16);
}

/** Whether the service's templates use the variable `acme`. Asked for each report, and templates are long. */
export const answersChallenges: (service: ManifestService) => boolean = memoizeByIdentity(
  ({ params: _, ...templates }: ManifestService) => usesVariable(templates, 'acme'),
);
