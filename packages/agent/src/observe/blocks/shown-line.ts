import type { Redactor } from '@shoal/common';
import { maxLineBytes } from '../../host/line-splitter.js';
import { hideUrlTokens } from '../../host/url-tokens.js';
import type { SourceLine } from '../tail/line-sink.js';

/** Ends a line that was too long. */
export const cutMark = ' [shoal: line cut at 64 KiB]';

/** The fields that leave the host. They say why a text may look damaged. */
export function shownFields({ text, fields }: SourceLine): SourceLine['fields'] {
  if (text.includes('\uFFFD')) return { ...fields, shoal_warning: 'not valid UTF-8' };
  const hasBareCr = text.includes('\r') && /\r[^\n]/.test(text);
  return hasBareCr ? { ...fields, shoal_warning: 'CR without LF does not end a line' } : fields;
}

/** The text that leaves the host: without secrets and the tokens in URLs, and at most `maxLineBytes` long. */
export function shownLine({ text, isCut = false }: SourceLine, redactor: Redactor): string {
  // Drop the cut end before redacting: a partial secret wouldn't be recognized.
  const redacted = hideUrlTokens(redactor.text(isCut ? text.slice(0, redactor.whole(text)) : text));
  const fits = redacted.length * 3 <= maxLineBytes || Buffer.byteLength(redacted) <= maxLineBytes;
  if (fits && !isCut) return redacted;
  const { read } = new TextEncoder().encodeInto(redacted, new Uint8Array(maxLineBytes - cutMark.length));
  return redacted.slice(0, read) + cutMark;
}
