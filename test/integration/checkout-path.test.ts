import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { fixturesRoot } from '../runner/fixtures.js';
import { root, sourceFiles } from '../runner/repository.js';

// A checkout can be in a folder whose name has characters that URLs encode.

t.test('npm start installs the packages in a folder with a space and an accent', async (t) => {
  const programs = t.testdir({ npm: '#!/bin/sh\necho "npm $1 in $PWD"; exit 1\n' });
  chmodSync(join(programs, 'npm'), 0o755);
  const checkout = join(programs, 'Mes téléchargements');
  for (const path of ['bin', 'scripts', 'package.json'])
    cpSync(join(root, path), join(checkout, path), { recursive: true });
  const { stdout, stderr } = spawnSync(process.execPath, [join(checkout, 'scripts/start.mjs')], {
    encoding: 'utf8',
    env: { PATH: programs },
  });
  t.match(stdout + stderr, `npm ci in ${checkout}`);
});

t.test('tests get directories whose paths need no quotes', async (t) => {
  t.equal(fixturesRoot('/home/ann/shoal-0.4'), '/home/ann/shoal-0.4');
  for (const checkout of ['/My Projects/shoal', '/Téléchargements'])
    t.match(fixturesRoot(checkout), /^[\w./-]+$/);
});

t.test("no module takes its URL's pathname for a path", async (t) => {
  const scripts = ['bin', 'scripts'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true }).map((file) => `${folder}/${file}`),
  );
  const mistaken = [...scripts, ...sourceFiles()]
    .filter((file) => /\.(m?js|tsx?)$/.test(file))
    .filter((file) =>
      /import\.meta\.(url|resolve\(.*\)),?\s*\)\s*\.pathname/.test(readFileSync(join(root, file), 'utf8')),
    );
  t.strictSame(mistaken, [], 'use fileURLToPath or import.meta.dirname');
});
