import type { EventKind, EventView } from '@shoal/common';
import { localTime, type Paint, type Palette, printable } from './text.js';

/** All kinds of events. */
export const eventKinds: readonly EventKind[] = Object.keys({
  addition: true,
  alert: true,
  'alert-resolved': true,
  backup: true,
  certificate: true,
  'change-rejected': true,
  'controller-changed': true,
  'controller-started': true,
  drain: true,
  'drain-ended': true,
  drift: true,
  license: true,
  user: true,
  login: true,
  'login-failed': true,
  maintenance: true,
  'node-crashed': true,
  'node-unreachable': true,
  'node-joined': true,
  'node-left': true,
  'node-removed': true,
  'node-changed': true,
  'node-returned': true,
  recovery: true,
  rollout: true,
  'rollout-ended': true,
  'service-healthy': true,
  'service-restarted': true,
  'service-switchover': true,
  'service-unhealthy': true,
  'signing-key': true,
  'under-attack': true,
} satisfies Record<EventKind, true>) as EventKind[];

const kindWidth = Math.max(...eventKinds.map((kind) => kind.length));

/** An event for the terminal, with a line end. */
export function eventLine({ at, kind, severity, text }: EventView, paint: Palette): string {
  const colors: Readonly<Record<EventView['severity'], Paint>> = {
    critical: paint.bad,
    warning: paint.warn,
    info: paint.bold,
  };
  const gap = ' '.repeat(Math.max(0, kindWidth - kind.length));
  return `${paint.dim(localTime(at))} ${colors[severity](kind)}${gap} ${printable(text)}\n`;
}
