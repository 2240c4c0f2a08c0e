import { join } from 'node:path';
import { builtinBlueprintsDir, loadBlueprints } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { nodesNeed, python, pythonOnNodes } from './python.js';

// The blueprints' programs on Python 3.10, which Ubuntu 22.04 has.

process.env['SHOAL_TEST_PYTHON'] = 'oldest';

const tests = {
  blocklist: ['blocklist-decisions.py'],
  'dns-failover': ['dns-failover-judge.py', 'dns-failover-providers.py'],
  files: ['blueprint-kit.py', 'files-judge.py', 'files-command.py'],
  keepalived: ['keepalived-judge.py'],
  keycloak: ['keycloak-decisions.py'],
  openldap: ['openldap-decisions.py'],
  postgresql: ['postgresql-judge.py', 'postgresql-lineage.py'],
  redis: ['redis-judge.py'],
};

t.test('it has all names that the programs import', { skip: needs('oldest-python') }, async (t) => {
  const missingIn = (blueprint: string): string => {
    const { stdout, stderr } = python(
      [join(import.meta.dirname, '../../integration/imported-names.py')],
      blueprint,
    );
    return stdout + stderr;
  };
  for (const { name } of (await loadBlueprints([builtinBlueprintsDir()])).list())
    t.equal(missingIn(name), '', name);
});

for (const [blueprint, files] of Object.entries(tests)) {
  t.test(`${blueprint} passes its tests`, { skip: needs('oldest-python', 'bind') }, async (t) => {
    for (const file of files) {
      const { status, stderr } = python([join(import.meta.dirname, '../../integration', file)], blueprint);
      t.equal(status, 0, `${file}: ${stderr}`);
    }
  });
}

t.test(
  'real servers work',
  { skip: needs('oldest-python', 'slapd', 'syncthing', ...nodesNeed) },
  async (t) => {
    for (const [file, blueprint] of [
      ['openldap-servers.py', 'openldap'],
      ['files-nodes.py', 'files'],
    ] as const) {
      const { status, stderr } = pythonOnNodes(file, blueprint);
      t.equal(status, 0, `${file}: ${stderr}`);
    }
  },
);
