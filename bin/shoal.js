#!/usr/bin/env node
// The npm package's command. In a checkout it runs what is compiled there.
import './check-node.js';

// Importing node:fs would also load its streams.
const { existsSync } = process.getBuiltinModule('node:fs');
const compiled = new URL('../packages/cli/bin/shoal.js', import.meta.url);
const packed = new URL('../dist/shoal.cjs', import.meta.url);
await import(existsSync(compiled) ? compiled.href : packed.href);
