#!/usr/bin/env node
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { bundleOf } from './bundled.js';

const { directory, isCurrent } = bundleOf(join(import.meta.dirname, '../../..'));
if (isCurrent) createRequire(import.meta.url)(join(directory, 'shoal.cjs'));
else await import('../dist/main.js');
