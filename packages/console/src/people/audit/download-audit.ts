import { escapeInvisible } from '@shoal/common/words';
import { call } from '../../data/api/operations.js';
import { saveFile } from '../../data/lib/save-file.js';
import type { AuditFilter } from './audit-filters.js';

/** Saves all matching entries as JSON lines, newest first. Pages are kept as blobs, which browsers can put on disk. */
export async function downloadAudit(filter: AuditFilter): Promise<void> {
  const parts: Blob[] = [];
  let position = {};
  for (;;) {
    const { entries, next } = await call('audit.list', { ...filter, ...position, limit: 1000 });
    parts.push(new Blob(entries.map((entry) => `${escapeInvisible(JSON.stringify(entry))}\n`)));
    if (next === undefined) break;
    position = { before: next };
  }
  saveFile('shoal-audit.jsonl', new Blob(parts, { type: 'application/jsonl' }));
}
