import type { ResolveHook } from 'node:module';

const replacement = new URL('./tap-of-file.js', import.meta.url).href;

/** Node calls this for each import in a shared process. */
export const resolve: ResolveHook = (specifier, context, next) =>
  next(specifier === 'tap' ? replacement : specifier, context);
