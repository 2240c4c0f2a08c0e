export { longestList } from './entry.js';
export { type ListOptions, parseHostList } from './host-list.js';
