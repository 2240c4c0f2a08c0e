export type * from './destination.js';
export * from './line-facts.js';
export * from './refusal.js';
export * from './sender.js';
export type * from './source.js';
