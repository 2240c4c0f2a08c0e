import { builtinBlueprintsDir, loadBlueprints, parseSpec } from '@shoal/common';
import t from 'tap';
import { backupProxyWarnings } from './proxy-warnings.js';

t.test('a changed database with a bucket is warned about the proxy of its nodes', async (t) => {
  const database = (node: string, backupRepository: object) => ({
    blueprint: 'postgresql',
    nodes: [node],
    params: { backupRepository },
  });
  const services = {
    bucket: database('proxied', { type: 's3' }),
    unchanged: database('proxied', { type: 's3' }),
    folder: database('proxied', { path: '/mnt' }),
    direct: database('other', { type: 's3' }),
  };
  const content = {
    spec: parseSpec(JSON.stringify({ cluster: 'shoal', services }), 'cluster.yaml'),
    blueprints: await loadBlueprints([builtinBlueprintsDir()]),
  };
  const changed = new Set(['bucket', 'folder', 'direct']);
  t.match(
    backupProxyWarnings(content, [{ name: 'proxied', site: 'default' }], changed).join('\n'),
    /^The backups of bucket can't use the HTTP proxy of proxied,.*$/,
  );
});
