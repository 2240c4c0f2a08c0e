import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { NodeView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { installedPackage, runBelow } from '../ssh/scripts.test.support.js';
import { purgeFunction, surveyScript } from './scripts.js';
import { checkRemovable, parseSurvey } from './survey.js';

t.test('a renamed node is removed only under its new name', { skip: needs('dpkg') }, async (t) => {
  const identity = { clusterId: 'ours', node: 'shop', expiresAt: 5000, formerNode: 'web' };
  const root = t.testdir({
    dpkg: { status: installedPackage('shoal-agent') },
    etc: { shoal: { 'agent.yaml': 'dataDir: data\nnode:\n  name: web\n' } },
    data: { 'identity.json': JSON.stringify(identity, null, 2) },
  });
  const survey = parseSurvey(runBelow(root, surveyScript).stdout);
  const check = (name: string, node?: NodeView) =>
    checkRemovable(survey, { name, node, nodes: [], clusterId: 'ours', stopServices: false });
  t.doesNotThrow(() => check('shop', { certificateExpiresAt: 5000 } as NodeView));
  t.throws(() => check('web'), /is the node shop/);
});

t.test("purging waits for dpkg's lock, but not forever", { skip: needs('dpkg', 'python3') }, async (t) => {
  const root = t.testdir({
    dpkg: { status: installedPackage('sample'), updates: {}, info: { 'sample.list': '' } },
  });
  const lock =
    'import fcntl; file = open("dpkg/lock-frontend", "w"); fcntl.lockf(file, fcntl.LOCK_EX); print(); input()';
  const holder = spawn('/usr/bin/python3', ['-uc', lock], { cwd: root });
  t.teardown(() => holder.kill());
  await once(holder.stdout, 'data');
  const dpkg = 'dpkg() { command dpkg --instdir="$PWD" --log=log --force-not-root,bad-path "$@"; }';
  const purge = (pause: string) =>
    runBelow(root, `set -e; ${dpkg}; sleep() { ${pause}; }; ${purgeFunction} purge sample`);
  t.match(purge(':'), { code: 1, stderr: 'locked by another process' });
  t.match(purge(`kill ${holder.pid}; command sleep 0.2`), {
    code: 0,
    stdout: /^waiting for another apt.*\n$/,
  });
  t.equal(readFileSync(`${root}/dpkg/status`, 'utf8'), '');
});
