import { durationSchema, parseDuration, ShoalError } from '@shoal/common';
import type { Section } from '../../base/config/base-config.js';

/** `drills` in `controller.yaml`. */
export interface DrillsFile {
  readonly enabled: boolean;
  readonly every: string;
}

export interface DrillSettings {
  /** Null: drills only run by command. */
  readonly everyMs: number | null;
}

export const drillsSection: Section<{ readonly drills: DrillsFile }, { readonly drills: DrillSettings }> = {
  schema: {
    drills: {
      type: 'object',
      additionalProperties: false,
      properties: { enabled: { type: 'boolean' }, every: durationSchema },
    },
  },
  defaults: { drills: { enabled: true, every: '7d' } },
  read({ drills: { enabled, every } }) {
    const everyMs = parseDuration(every);
    if (everyMs < 60_000)
      throw new ShoalError(
        'controller-setting-too-small',
        `drills.every: expected at least 1m, found ${every}`,
      );
    return { drills: { everyMs: enabled ? everyMs : null } };
  },
  shared: ({ drills }) => ({ 'drills.every': drills.everyMs }),
};
