// What the controller's threads for logs need. Loading the whole package would delay a search by half a second.
export { accessText } from './api/access-text.js';
export { compareLines, type LogPosition, logPosition, parseLogPosition } from './api/log-cursor.js';
export type { LogLine } from './api/views.js';
export type { ErrorReason } from './errors/reasons.js';
export { ShoalError } from './errors/shoal-error.js';
export { diskFullBytes, requireSpace } from './files/disk-space.js';
export { writeFileAtomic } from './files/write-file-atomic.js';
export { fieldsOfLine } from './log-lines/parse-line.js';
export { type SearchTerm, searchTerms } from './log-search/search-text.js';
export { wordPattern } from './log-search/word-pattern.js';
export { escapeText } from './text/escape-text.js';
