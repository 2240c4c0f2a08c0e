import { createHash } from 'node:crypto';
import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { procedure } from '../../cluster/procedure.js';
import { cached } from '../../machine/base.js';
import { run } from '../../machine/command.js';
import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';

/** The guide whose programs are tested, below docs/. */
export const driversGuide = 'guides/postgresql-drivers.md';

/** A program of the guide, and the command that runs its file. */
export interface Driver {
  readonly name: string;
  readonly heading: string;
  /** Only its block contains this. */
  readonly text: string;
  readonly file: string;
  readonly command: string;
}

const driver = (name: string, heading: string, text: string, file: string, command: string): Driver => ({
  name,
  heading,
  text,
  file,
  command: command.replace('FILE', file),
});

export const drivers: readonly Driver[] = [
  driver('pg', 'Node.js', "from 'pg'", 'pg.mjs', 'node FILE'),
  driver('postgres.js', 'Node.js', "from 'postgres'", 'postgres.mjs', 'node FILE'),
  driver("Prisma's adapter", 'Node.js', 'PrismaPg', 'prisma.mjs', 'node FILE'),
  driver('psycopg', 'Python', 'psycopg', 'main.py', 'python3 FILE'),
  driver('JDBC', 'Java', 'DriverManager', 'Main.java', 'java -cp /usr/share/java/postgresql.jar FILE'),
  driver("PHP's PDO", 'PHP', 'PDO', 'main.php', 'php FILE'),
  driver("Ruby's pg", 'Ruby', 'PG.connect', 'main.rb', 'ruby FILE'),
  driver('pgx', 'Go', 'pgx', 'main.go', './pgx'),
];

/** A directory with the guide's programs, and their packages from npm and Go. The first call needs the network. */
export function ensureDriverPrograms(): Promise<string> {
  const pins = join(import.meta.dirname, '../../../../interop/drivers');
  const programs = drivers.map(({ file, heading, text }) => ({
    file,
    code: procedure(heading, {}, driversGuide)(text),
  }));
  const hash = createHash('sha256').update(JSON.stringify(programs));
  for (const file of ['package-lock.json', 'go.sum', 'server.cjs'])
    hash.update(readFileSync(join(pins, file)));
  return cached(`driver-programs-${hash.digest('hex').slice(0, 12)}`, async (path) => {
    const work = `${path}.partial`;
    cpSync(pins, work, { recursive: true });
    for (const { file, code } of programs) writeFileSync(join(work, file), code);
    const build = 'npm ci --no-audit --no-fund; CGO_ENABLED=0 go build -o pgx main.go; chmod -R a+rX .';
    await run(['sh', '-ec', `cd "$0"; ${build}`, work], { timeoutMs: 600_000 });
    renameSync(work, path);
  });
}

const packages = [
  ...['nodejs', 'python3-psycopg', 'libpostgresql-jdbc-java'],
  ...['php-cli', 'php-pgsql', 'ruby', 'ruby-pg', 'haproxy'],
];

/** The layers of a host with the languages, and the drivers that Debian has. Java can only be installed on a running host. */
export async function ensureDriversLayers(): Promise<string> {
  const repository = await ensureRepositoryLayer('drivers', [...packages, 'default-jre-headless']);
  return ensurePreinstalledLayers('drivers-installed', repository, { packages, units: ['haproxy'] });
}
