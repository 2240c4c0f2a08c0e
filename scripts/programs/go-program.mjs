// Programs in Go that only tests need: compiled where they are missing, kept below out/.
// A script that is run with --find compiles nothing, and fails if a program is missing.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The minor version of Go 1 that the modules below test/ require. */
const oldest = 27;

function requireGo() {
  const { stdout } = spawnSync('go', ['version'], { encoding: 'utf8' });
  const minor = /go1\.(\d+)/.exec(stdout ?? '')?.[1];
  if (Number(minor) >= oldest) return;
  const found = minor === undefined ? 'Go is not installed' : `Go 1.${minor} is too old`;
  throw new Error(`${found}. Install Go 1.${oldest} or newer: https://go.dev/doc/install`);
}

/** The path of a program, compiled from a folder unless that was done before from the same sources. `args`: more for `go build`. `program`: its package. */
export function compileGo({ sources, output, what, args, program = '.' }) {
  const path = `${output}-${digestOf(sources)}`;
  if (existsSync(path)) return path;
  if (process.argv.includes('--find')) throw new Error(`${what} is not compiled`);
  requireGo();
  mkdirSync(dirname(output), { recursive: true });
  console.error(`Compiling ${what} ...`);
  // Under another name first: a test that runs at the same time must not find half a program.
  const unfinished = `${path}.${process.pid}`;
  // The Go that is there, and the versions that go.sum vouches for; nothing else is downloaded.
  const env = { ...process.env, GOTOOLCHAIN: 'local', GOFLAGS: '-mod=readonly', CGO_ENABLED: '0' };
  const command = ['build', ...args, '-buildvcs=false', '-trimpath', '-o', unfinished, program];
  const result = spawnSync('go', command, { cwd: sources, encoding: 'utf8', env });
  if (result.status !== 0) throw new Error(`go ${command.join(' ')} failed: ${result.stderr}`);
  renameSync(unfinished, path);
  return path;
}

function digestOf(sources) {
  const hash = createHash('sha256');
  for (const name of readdirSync(sources).sort()) {
    if (name !== 'README.md') hash.update(name).update(readFileSync(join(sources, name)));
  }
  return hash.digest('hex').slice(0, 12);
}
