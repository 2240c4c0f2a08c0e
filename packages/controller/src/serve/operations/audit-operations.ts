import type { AuditOperations } from '@shoal/common';
import { checkRange } from './check-range.js';
import type { Rows } from './definition.js';

/** The audit log and its chain. */
export const auditOperations: Rows<AuditOperations> = {
  'audit.list': {
    name: 'audit.list',
    summary: 'List who changed what, with the outcome; newest first',
    role: 'admin',
    stream: false,
    http: { method: 'GET', path: '/audit' },
    run: async (query, { audit, signal }) => {
      checkRange(query.since, query.until);
      return audit.search(query, signal);
    },
  },
  'audit.follow': {
    name: 'audit.follow',
    summary: 'Show new audit entries as they are written',
    role: 'admin',
    stream: true,
    http: { method: 'GET', path: '/audit/watch' },
    watch: (input, { parts, signal }) => parts.auditKeeper.follow(input, signal),
  },
  'audit.status': {
    name: 'audit.status',
    summary: "Show the audit log's last check, and the state of syslog",
    role: 'admin',
    stream: false,
    http: { method: 'GET', path: '/audit/status' },
    run: (_input, { parts }) => parts.auditKeeper.status(),
  },
  'audit.verify': {
    name: 'audit.verify',
    summary: 'Check that no audit entry was changed, removed, inserted or moved',
    role: 'admin',
    stream: false,
    http: { method: 'GET', path: '/audit/verify' },
    run: ({ head }, { parts }) => parts.auditKeeper.verify(head),
  },
  'audit.accept': {
    name: 'audit.accept',
    summary: "Record the audit log's current problems, and stop reporting them",
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/audit/accept' },
    audit: { input: (input) => input },
    run: ({ reason = '' }, { parts, actor }) => parts.auditKeeper.accept(reason, actor),
  },
};
