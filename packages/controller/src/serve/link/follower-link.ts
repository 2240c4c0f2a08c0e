import { setTimeout as pause } from 'node:timers/promises';
import {
  type AgentMessage__Output,
  type LinkHandlers,
  readClaim,
  ShoalError,
  type SignedClaim,
  supersedes,
  toServiceError,
} from '@shoal/common';
import { getJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { StoredClaim } from '../../fleet/takeover/takeover.js';
import type { ClusterIdentity } from '../../records/cluster/cluster-identity.js';

/** Time for the store to answer, after which the last known claim is used, ms. */
const readWithinMs = 1000;
/** Time for an agent to send its first message, ms. */
const beginWithinMs = 10_000;

export interface FollowerLinkDeps {
  readonly store: Store;
  readonly cluster: Pick<ClusterIdentity, 'signingKey'>;
}

/** How a controller that doesn't lead answers an agent: with the leader's claim, if that is news to the agent. */
export function createFollowerLink({ store, cluster }: FollowerLinkDeps): Pick<LinkHandlers, 'Control'> {
  const read = (text: string | undefined) => readClaim(text, cluster.signingKey.publicKeyPem);
  let claim: SignedClaim | undefined;
  let reading: Promise<void> | undefined;
  const refresh = async (): Promise<void> => {
    const stored = await getJson<StoredClaim>(store, keys.controllers).catch(() => undefined);
    claim = read(stored?.value.claim) ?? claim;
    reading = undefined;
  };
  return {
    Control: (call) => {
      const end = (): void => {
        clearTimeout(timer);
        call.emit('error', toServiceError(followerError()));
      };
      const timer = setTimeout(end, beginWithinMs).unref();
      if (call.getAuthContext()?.sslPeerCertificate === undefined) return end();
      call.once('data', async ({ hello }: AgentMessage__Output) => {
        clearTimeout(timer);
        reading ??= refresh();
        await Promise.race([reading, pause(readWithinMs, undefined, { ref: false })]);
        if (claim !== undefined && supersedes(claim, read(hello?.claim)))
          call.write({ sequence: 1, claim: claim.text });
        end();
      });
    },
  };
}

function followerError(): ShoalError {
  return new ShoalError('controller-is-follower', 'This controller is not the leader', {
    hint: "If the agent doesn't find the leader by itself, check `shoal controller ls`, and upgrade the agent.",
  });
}
