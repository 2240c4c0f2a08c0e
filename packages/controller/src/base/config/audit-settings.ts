import type { JsonSchema } from '@shoal/common';
import { facilities, type SyslogSettings, syslogUrlSchema } from './syslog-settings.js';

/** `audit` in `controller.yaml`. */
export interface AuditSettings {
  /** Gets all audit entries. Default facility: audit. */
  readonly syslog?: SyslogSettings;
}

const path = { type: 'string', pattern: '^/', expected: 'an absolute path' };

/** JSON Schema of `AuditSettings`. */
export const auditSchema: JsonSchema = {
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
