// What the controller's threads for logs need. Loading the whole package would delay a search by half a second.
export { accessText } from '../api/access-text.js';
export { compareLines, type LogPosition, logPosition, parseLogPosition } from '../api/log-cursor.js';
export type { LogLine } from '../api/views.js';
export type { ErrorReason } from '../base/errors/reasons.js';
export { ShoalError } from '../base/errors/shoal-error.js';
export { diskFullBytes, requireSpace } from '../base/files/disk-space.js';
export { ignoreMissing } from '../base/files/read-if-exists.js';
export { writeFileAtomic } from '../base/files/write-file-atomic.js';
export { copyString } from '../base/text/copy-string.js';
export { escapeText } from '../base/text/escape-text.js';
export { lineCount } from './log-lines/line-count.js';
export { fieldsOfLine } from './log-lines/parse-line.js';
export { type SearchTerm, searchTerms } from './log-search/search-text.js';
export { wordPattern } from './log-search/word-pattern.js';
