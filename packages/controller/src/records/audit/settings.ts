import type { JsonSchema } from '@shoal/common';
import type { Section } from '../../base/config/base-config.js';
import {
  facilities,
  type SyslogSettings,
  syslogTarget,
  syslogUrlSchema,
} from '../../base/config/syslog-settings.js';

/** `audit` in `controller.yaml`. */
export interface AuditSettings {
  /** Gets all audit entries. Default facility: audit. */
  readonly syslog?: SyslogSettings;
}

const path = { type: 'string', pattern: '^/', expected: 'an absolute path' };

const auditSchema: JsonSchema = {
  type: 'object',
  additionalProperties: false,
  properties: {
    syslog: {
      type: 'object',
      additionalProperties: false,
      required: ['url'],
      properties: {
        url: syslogUrlSchema,
        facility: { enum: Object.keys(facilities) },
        caFile: path,
        certificateFile: path,
        keyFile: path,
      },
    },
  },
};

export const auditSection: Section<{ readonly audit?: AuditSettings }, { readonly audit?: AuditSettings }> = {
  schema: { audit: auditSchema },
  read: ({ audit }) => {
    if (audit?.syslog !== undefined) syslogTarget(audit.syslog, 'audit.syslog');
    return audit ? { audit } : {};
  },
  shared: ({ audit }) => ({ audit }),
};
