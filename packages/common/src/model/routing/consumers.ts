import { isMapping } from '../../base/config/is-mapping.js';
import { sha256 } from '../../base/files/sha256.js';
import { canonicalJson } from '../../wire/identity/canonical-json.js';
import type { Params } from '../spec/spec.js';
import { type ConsumerRule, levelsOf, type TokenRule, type VirtualHost } from './sites.js';

/** Also that of a token's claim, so it is safe in a header and in a log line. */
export const consumerNamePattern = '^[A-Za-z0-9][A-Za-z0-9._@:-]{0,99}$';

/** The rules `consumers` of a load balancer. Its parameters may be those of a user's own blueprint. */
export function consumerRulesOf({ sites }: Params): ConsumerRule[] {
  const hosts = (Array.isArray(sites) ? sites : []).filter(isMapping) as unknown as VirtualHost[];
  return hosts.flatMap((site) => levelsOf(site).flatMap((level) => level.consumers ?? []));
}

/** The header with the API key; false: the rule accepts no keys. */
export function keyHeaderOf({ keys = true, keyHeader = 'X-Api-Key' }: ConsumerRule): string | false {
  return keys && keyHeader;
}

/** What a token must have. `claim` names the consumer. */
export function tokenTerms({
  issuer,
  audience,
  claim = 'azp',
}: TokenRule): Required<Omit<TokenRule, 'keysUrl'>> {
  return { issuer, audience, claim };
}

/** How a load balancer names the rule to its agent. */
export function tokenRuleId(rule: TokenRule): string {
  return sha256(canonicalJson(rule)).slice(0, 16);
}
