import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { nextHost, type RunningProxy, startMember, startProxy } from './primary-proxy.test.support.js';

// libpq, through a real HAProxy, to a real PostgreSQL that only accepts TLS and SCRAM.

t.setTimeout(300_000);
const skip = needs('haproxy', 'postgresql', 'openssl');
const serverName = 'postgresql.internal';

/** Starts PostgreSQL with a certificate that is its own CA. */
async function startServer(t: Test) {
  const [cwd, host] = [mkdtempSync(join(tmpdir(), 'shoal-postgresql-')), nextHost()];
  const id = (option: string) => Number(execFileSync('id', [option, 'postgres']));
  const user = process.getuid?.() === 0 ? { uid: id('-u'), gid: id('-g') } : undefined;
  if (user) chownSync(cwd, user.uid, user.gid);
  const bin = `/usr/lib/postgresql/${readdirSync('/usr/lib/postgresql').sort().at(-1)}/bin`;
  const run = (line: string) => execFileSync('sh', ['-c', line], { cwd, ...user, stdio: 'ignore' });
  const certificate = (file: string) => {
    run(
      `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${serverName} -keyout ${file}.key -out ${file}.crt`,
    );
    return readFileSync(join(cwd, `${file}.crt`), 'utf8');
  };
  run(`echo sesame > password; ${bin}/initdb -D data -U shop --pwfile password -A scram-sha-256 --no-sync`);
  const [ca, otherCa] = [certificate('data/server'), certificate('other')];
  writeFileSync(join(cwd, 'data/pg_hba.conf'), 'hostssl all all all scram-sha-256\n');
  const server = spawn(`${bin}/postgres`, ['-D', 'data', '-l', '-h', host, '-k', ''], { cwd, ...user });
  t.teardown(async () => {
    server.kill('SIGQUIT');
    await once(server, 'exit');
    rmSync(cwd, { recursive: true });
  });
  let log = '';
  server.stderr.on('data', (text) => (log += text));
  await until('PostgreSQL', () => log.includes('ready to accept connections'), { timeoutMs: 60_000 });
  const { line } = await startMember(t, 'monitor', 200, host);
  return { line: line.replace(/ \d+/, ' 5432'), ca, otherCa };
}

/** What the program prints, also if it fails. It finds the database in the environment. */
async function client({ host }: RunningProxy, [program = '', ...args]: string[], more = {}): Promise<string> {
  const login = {
    PGHOST: host,
    PGPORT: '9893',
    PGUSER: 'shop',
    PGPASSWORD: 'sesame',
    PGDATABASE: 'postgres',
  };
  const env = { PATH: process.env['PATH'], ...login, PGSSLMODE: 'disable', ...more };
  const { stdout, stderr } = await promisify(execFile)(program, args, { env }).catch((failed) => failed);
  return (stdout + stderr).trim();
}

const askForTls = ['psql', '-XAtc', 'select ssl from pg_stat_ssl where pid = pg_backend_pid()'];

t.test('a proxy that encrypts for PostgreSQL', { skip }, async (t) => {
  const server = await startServer(t);
  const proxy = await startProxy(t, [server], { serverName, ca: server.ca });
  const python = (program: string) =>
    client(proxy, ['/usr/bin/python3', '-c', `import io, os, psycopg2, select, threading\n${program}`]);

  await t.test('a client without TLS logs in, and the server sees TLS', async (t) => {
    for (const PGSSLMODE of ['disable', 'allow', 'prefer'])
      t.equal(await client(proxy, askForTls, { PGSSLMODE }), 't', PGSSLMODE);
    t.match(await client(proxy, askForTls, { PGPASSWORD: 'wrong' }), 'password authentication failed');
    t.match(await client(proxy, askForTls, { PGDATABASE: 'none' }), 'database "none" does not exist');
    t.match(await client(proxy, askForTls, { PGSSLMODE: 'require' }), 'server does not support SSL');
    // A line about that client would be there after the next one.
    await client(proxy, askForTls);
    t.notMatch(proxy.log(), 'no connection');
  });

  await t.test('a client can ask for GSSAPI, TLS and a newer protocol, byte by byte', async (t) => {
    const socket = (await proxy.open()).setNoDelay();
    t.teardown(() => socket.destroy());
    let received = '';
    socket.on('data', (bytes) => (received += bytes.toString('latin1')));
    const startup = `000000130003ffff${Buffer.from('user\0shop\0\0').toString('hex')}`;
    for (const message of ['0000000804d21630', '0000000804d2162f', startup]) {
      const before = received;
      for (const byte of Buffer.from(message, 'hex'))
        await new Promise((sent) => socket.write(Buffer.of(byte), () => setTimeout(sent, 5)));
      await until('an answer', () => received !== before);
    }
    t.match(received, /^NNv/);
    t.ok(received.endsWith('R\0\0\0\x17\0\0\0\nSCRAM-SHA-256\0\0'), JSON.stringify(received));
  });

  await t.test('sessions keep their notifications and locks, and queries can be canceled', async (t) => {
    const printed = await python(`
def session():
    connection = psycopg2.connect("")
    connection.autocommit = True
    return connection.cursor()
a, b = session(), session()
a.execute("listen news; select pg_advisory_lock(1)")
b.execute("notify news, 'hello'; select pg_try_advisory_lock(1)")
select.select([a.connection], [], [], 30)
a.connection.poll()
print(a.connection.notifies[0].payload, b.fetchone()[0])
threading.Timer(1, b.connection.cancel).start()
try: b.execute("set lock_timeout = '30s'; select pg_advisory_lock(1)")
except psycopg2.Error as error: print(type(error).__name__)
a.connection.close()
b.execute("select pg_advisory_lock(1)")
print("locked")`);
    t.equal(printed, 'hello False\nQueryCanceled\nlocked');
  });

  await t.test('large data and many logins pass unchanged', async (t) => {
    const printed = await python(`
cursor, sent, back = psycopg2.connect("").cursor(), os.urandom(10_000_000).hex() + "\\n", io.StringIO()
cursor.execute("create temporary table big (line text)")
cursor.copy_from(io.StringIO(sent), "big")
cursor.copy_to(back, "big")
opened = []
threads = [threading.Thread(target=lambda: opened.append(psycopg2.connect(""))) for _ in range(50)]
for thread in threads: thread.start()
for thread in threads: thread.join()
print(back.getvalue() == sent, len(opened))`);
    t.equal(printed, 'True 50');
  });

  await t.test('a server with another name or CA gets no login', async (t) => {
    for (const tls of [
      { serverName: 'other.internal', ca: server.ca },
      { serverName, ca: server.otherCa },
    ]) {
      const strict = await startProxy(t, [server], tls);
      t.match(await client(strict, askForTls), 'closed the connection');
      await until('the reason', () => strict.log().includes('no connection to the primary'));
      t.comment(strict.log().trim().split('\n').at(-1));
    }
  });

  await t.test('a server that refuses TLS gets no plain text', async (t) => {
    const plain = await startMember(t, 'N', 200);
    let received = '';
    plain.server.on('connection', (socket) =>
      socket.on('data', (bytes) => (received += bytes.toString('hex'))),
    );
    const strict = await startProxy(t, [plain], { serverName, ca: server.ca });
    t.match(await client(strict, askForTls), 'closed the connection');
    t.equal(received, '0000000804d2162f');
  });

  await t.test('it ends when the CA changes, so that systemd starts it with the new one', async (t) => {
    proxy.write('ca.pem', server.otherCa);
    t.same(await once(proxy.child, 'exit'), [0, null]);
  });
});
