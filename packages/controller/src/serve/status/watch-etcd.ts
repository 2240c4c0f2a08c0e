import type { ShutdownStack } from '@shoal/common';
import type { EtcdHealth } from '../../base/etcd/index.js';
import type { Roster } from '../../base/roster/roster.js';

const checkMs = 15_000;

/** Checks etcd regularly and when it fails or recovers, so that no request waits for it. Returns a getter. */
export function watchEtcd(
  check: () => Promise<EtcdHealth>,
  roster: Roster,
  stops: ShutdownStack,
): () => EtcdHealth | undefined {
  let last: EtcdHealth | undefined;
  const update = async (): Promise<void> => {
    last = await check();
  };
  const timer = setInterval(update, checkMs);
  let reason = roster.storeProblem()?.reason;
  const unsubscribe = roster.onChange(() => {
    if (reason !== roster.storeProblem()?.reason) void update();
    reason = roster.storeProblem()?.reason;
  });
  stops.add("etcd's health", () => {
    clearInterval(timer);
    unsubscribe();
  });
  void update();
  return () => last;
}
