import type { HostCheckTopic, HostFinding } from '@shoal/common';

/** Creates the findings of one topic. */
export interface Findings {
  ok(text: string): HostFinding;
  skipped(text: string): HostFinding;
  warning(text: string, remedy: string): HostFinding;
  problem(text: string, remedy: string): HostFinding;
}

/** Texts should leave out the host's own name, so that equal findings of many hosts can be shown once. */
export function about(topic: HostCheckTopic): Findings {
  return {
    ok: (text) => ({ topic, status: 'ok', text, remedy: null }),
    skipped: (text) => ({ topic, status: 'skipped', text, remedy: null }),
    warning: (text, remedy) => ({ topic, status: 'warning', text, remedy }),
    problem: (text, remedy) => ({ topic, status: 'problem', text, remedy }),
  };
}
