import { defineConfig } from 'vite';
import { renderManual } from './manual/render.ts';

/**
 * The controller serves these files with the policy `default-src 'self'`, so nothing can be inlined: neither scripts
 * nor small assets as `data:` URLs.
 */
export default defineConfig({
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  // The same decoder, but with the browser's own tables.
  resolve: { alias: { '@exodus/bytes/encoding-lite.js': '@exodus/bytes/encoding-browser.js' } },
  plugins: [{ name: 'manual', writeBundle: ({ dir }) => renderManual(`${dir}/manual`) }],
  build: {
    // One script, which browsers cache until the next version.
    chunkSizeWarningLimit: 700,
    target: ['chrome123', 'firefox128', 'safari17.5'],
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    sourcemap: false,
    reportCompressedSize: true,
  },
});
