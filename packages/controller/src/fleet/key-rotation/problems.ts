import { fixedCertificatesText, type KeyHolderView, type KeySetView, listed, plainText } from '@shoal/common';
import type { Condition } from '../../records/feature/condition.js';

export const alertCodes = { 'signing-key-unconfirmed': 'warning', 'signing-key-held': 'warning' } as const;

/** How long a connected node may take for a new version, in ms. Restarts take turns. */
const lateAfterMs = 120_000;

/** Sets whose rotation waits for a node, or that a service refuses or doesn't serve. It quotes the first node. */
export function signingKeyProblems(
  sets: readonly KeySetView[],
  now: number,
): Condition<keyof typeof alertCodes>[] {
  return sets.flatMap(({ name, holders, waitsFor, updatedAt }): Condition<keyof typeof alertCodes>[] => {
    const isLate = now - updatedAt >= lateAfterMs;
    const troubled = holders.filter(({ node, state }) => {
      if (state === 'offline') return waitsFor.includes(node);
      if (state === 'pending') return isLate && waitsFor.includes(node);
      return state === 'failed' || (state === 'differs' && isLate);
    });
    const [first] = troubled;
    if (first === undefined) return [];
    const nodes = [...new Set(troubled.map(({ node }) => node))];
    const what = nodes.some((node) => waitsFor.includes(node))
      ? `The rotation of signing key ${name} waits for`
      : `Signing key ${name} isn't confirmed by`;
    return [
      {
        code: 'signing-key-unconfirmed',
        subject: { kind: 'signing-key', name },
        text: `${what} ${listed(nodes, 3)}: ${reasonOf(first)}`,
        nodes,
        usedBy: troubled.map(({ node, service }) => ({ service, nodes: [node] })),
      },
    ];
  });
}

/** Sets that are due, and whose rotation would break SAML applications. A short outage of their server isn't reported. */
export function heldRotations(sets: readonly KeySetView[], now: number): Condition<'signing-key-held'>[] {
  return sets.flatMap(({ name, rotatesAt, fixedCertificates: fixed }) => {
    if (fixed === undefined || rotatesAt === null) return [];
    if (now < rotatesAt + (fixed.applications.length > 0 ? 0 : 3_600_000)) return [];
    const text = `The scheduled rotation of signing key ${name} is held back. ${fixedCertificatesText(fixed)}. To rotate it: shoal key rotate ${name}`;
    return [{ code: 'signing-key-held', subject: { kind: 'signing-key', name }, text, nodes: [] }];
  });
}

function reasonOf({ node, service, state, problem }: KeyHolderView): string {
  if (state === 'offline') return `${node} is offline (start its agent, or remove it: shoal node rm ${node})`;
  const detail = plainText(problem, 300) || "it hasn't applied the new version";
  const advice = state === 'failed' ? 'fix the cause; the agent retries' : 'check the service';
  return `service ${service} on ${node} ${state === 'failed' ? 'refused' : "doesn't confirm"} the keys: ${detail} (${advice})`;
}
