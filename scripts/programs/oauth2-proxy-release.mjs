// The version of oauth2-proxy that its blueprint downloads by default: `node scripts/programs/oauth2-proxy-release.mjs`.
// Compiles it if needed, packs it as its makers do, and prints the path of that archive.
import { execFileSync } from 'node:child_process';
import { existsSync, renameSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { compileGo } from './go-program.mjs';

const root = join(import.meta.dirname, '../..');
const version = 'v7.15.6';
const source = 'github.com/oauth2-proxy/oauth2-proxy/v7';

const program = compileGo({
  sources: join(root, 'test/interop/oauth2-proxy'),
  program: source,
  output: join(root, 'out/oauth2-proxy-release', version),
  what: `oauth2-proxy ${version}`,
  args: ['-ldflags', `-s -w -X ${source}/pkg/version.VERSION=${version}`],
});
const archive = `${program}.tar.gz`;
if (!existsSync(archive)) {
  const rename = `s|.*|oauth2-proxy-${version}.linux-amd64/oauth2-proxy|`;
  const unfinished = `${archive}.${process.pid}`;
  execFileSync('tar', ['-czf', unfinished, '--transform', rename, '-C', dirname(program), basename(program)]);
  renameSync(unfinished, archive);
}
console.log(archive);
