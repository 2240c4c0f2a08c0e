import { coded } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { RenderedSelinux } from '../model/rendered.js';

/** The output of `semanage`. */
export interface SelinuxSettings {
  /** `httpd_setrlimit (on , off) Allow ...`: now, and after a reboot. */
  readonly booleans: readonly string[];
  /** `http_port_t tcp 80, 8008-8009` */
  readonly ports: readonly string[];
  /** The ports that were assigned on this host. They override the policy's. */
  readonly localPorts: readonly string[];
}

/** What a step has to change. */
export interface SelinuxChanges {
  /** With their present values, `on` or `off`. */
  readonly booleans: readonly { readonly name: string; readonly now: string; readonly saved: string }[];
  /** `isDefined`: the policy has an entry for exactly this port. */
  readonly ports: readonly { readonly port: number; readonly isDefined: boolean }[];
}

/** Compares a step with the host. Throws StepError for an unknown boolean, and for somebody else's port. */
export function selinuxChanges(step: RenderedSelinux, settings: SelinuxSettings): SelinuxChanges {
  const booleans = step.booleans.flatMap((name) => {
    const line = settings.booleans.find((text) => text.startsWith(`${name} `)) ?? '';
    const [, now, saved] = /\((on|off) *, *(on|off)\)/.exec(line) ?? [];
    if (now === undefined || saved === undefined)
      throw new StepError(coded('selinux-boolean-unknown', { name }));
    return now === 'on' && saved === 'on' ? [] : [{ name, now, saved }];
  });
  const ports = step.ports.flatMap((port) => {
    const [local] = typesOf(port, settings.localPorts);
    if (local !== undefined && !step.portTypes.includes(local)) {
      throw new StepError(
        coded('selinux-port-taken', { port, found: local, expected: step.portTypes[0] ?? '' }),
      );
    }
    const types = typesOf(port, settings.ports);
    return types.some((type) => step.portTypes.includes(type)) ? [] : [{ port, isDefined: types.length > 0 }];
  });
  return { booleans, ports };
}

/** The types that name this TCP port itself. Ranges don't count: a narrower one may override them. */
export function typesOf(port: number, lines: readonly string[]): string[] {
  return lines.flatMap((line) => {
    const [type = '', protocol, ...ports] = line.split(/[\s,]+/);
    return protocol === 'tcp' && ports.includes(String(port)) ? [type] : [];
  });
}
