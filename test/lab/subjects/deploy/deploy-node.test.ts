import t from 'tap';
import { procedure } from '../../cluster/procedure.js';
import { ensureDependencies } from './frameworks.js';
import { GuideScene } from './guide-scene.js';

// Express with Vite's hashed files, behind nginx-lb.

const page = 'guides/node.md';
const build = `export npm_config_offline=true npm_config_cache='${await ensureDependencies('node')}'
${procedure('Deploy it', {}, page)('npm run build')}`;

await GuideScene.follow(t, { framework: 'node', page, build }, [
  'one instance with surgePort',
  'one instance',
  'three instances',
]);
