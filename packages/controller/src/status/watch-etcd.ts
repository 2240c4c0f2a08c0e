import type { Parts } from '@shoal/common';
import type { EtcdHealth } from '../etcd/index.js';

const checkMs = 15_000;

/** Checks etcd regularly, so that no request waits for it. Returns a reader of the last result. */
export function watchEtcd(check: () => Promise<EtcdHealth>, stops: Parts): () => EtcdHealth | undefined {
  let last: EtcdHealth | undefined;
  const update = async (): Promise<void> => {
    last = await check();
  };
  const timer = setInterval(update, checkMs);
  stops.add("etcd's health", () => clearInterval(timer));
  void update();
  return () => last;
}
