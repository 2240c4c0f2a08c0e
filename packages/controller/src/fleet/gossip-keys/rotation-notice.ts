import { createNotice, type GossipKeysView, type Notice, seeAction } from '@shoal/common';

/** Members normally complete a stage of a rotation within this time, ms. */
const stageMs = 60_000;

/** A notice about a rotation that needs an operator, because a member is offline or doesn't follow. */
export function rotationNotices({ rotation }: GossipKeysView, now: number): Notice[] {
  if (rotation === null || rotation.endedAt !== null) return [];
  const { waitingFor, members, ready, stageAt, to } = rotation;
  const isStuck = now - stageAt > stageMs || waitingFor.some(({ why }) => why === 'away' || why === 'silent');
  const first = waitingFor.find(({ why }) => why === 'away') ?? waitingFor[0];
  if (first === undefined || !isStuck) return [];
  const more = members - ready > 1 ? ` and ${members - ready - 1} more` : '';
  return [
    createNotice({
      code: 'gossip-key-rotation-waits',
      subject: { kind: 'gossip-key', name: to },
      text: `The rotation of the gossip key is waiting for ${first.member}${more}`,
      at: stageAt,
      actions: [seeAction('shoal gossip-key ls', '/gossip-keys')],
    }),
  ];
}
