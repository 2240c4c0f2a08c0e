import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../../..');

/** What a script of this repository installs. */
export type ScriptedName =
  | 'actionlint'
  | 'etcd-3.6'
  | 'go-clients'
  | 'grpc-tools'
  | 'krakend'
  | 'memberlist-peer'
  | 'oldest-python'
  | 'packaged-node'
  | 'oauth2-proxy'
  | 'pebble'
  | 'python-clients'
  | 'python-tools'
  | 'seaweedfs'
  | 'sops';

/** The name of something that a test may need. */
export type NeedName =
  | ScriptedName
  | 'age'
  | 'alertmanager'
  | 'apt'
  | 'bind'
  | 'binutils'
  | 'ca-certificates'
  | 'chromium'
  | 'curl'
  | 'docker-registry'
  | 'dpkg'
  | 'dpkg-dev'
  | 'etcd'
  | 'firefox-esr'
  | 'fish'
  | 'git'
  | 'go'
  | 'gpg'
  | 'haproxy'
  | 'iproute2'
  | 'jq'
  | 'knot'
  | 'lintian'
  | 'logrotate'
  | 'nftables'
  | 'nginx'
  | 'nginx-stream'
  | 'openssl'
  | 'patroni'
  | 'perl'
  | 'php'
  | 'php-fpm'
  | 'postfix'
  | 'postgresql'
  | 'prometheus'
  | 'ps'
  | 'pyflakes'
  | 'python3'
  | 'rpm'
  | 'rsyslog'
  | 'ruby'
  | 'serf'
  | 'skopeo'
  | 'redis-server'
  | 'slapd'
  | 'ssh'
  | 'sshd'
  | 'syncthing'
  | 'tcsh'
  | 'systemd-analyze'
  | 'tinyproxy'
  | 'zip'
  | 'zsh'
  | 'root'
  | 'mount'
  | 'network-namespace'
  | 'ipv6'
  | 'git-clone'
  | 'git-history';

/** Something that a test can't run without. */
export interface Need {
  isMet(): boolean;
  /** The Debian packages that provide it. */
  readonly packages?: readonly string[];
  /** The script that installs it with `--install`. With `--find`, it only prints where it is, as JSON. */
  readonly script?: string;
  /** What to do, if there is nothing to install. */
  readonly remedy?: string;
  /** A machine that runs CI may lack it. */
  readonly optional?: boolean;
}

/** The path of a program in `PATH` or /usr/sbin, which an ordinary user's `PATH` lacks; undefined if there is none. */
export function findProgram(name: string): string | undefined {
  const directories = [...(process.env['PATH'] ?? '').split(':'), '/usr/sbin'];
  return directories.map((directory) => join(directory, name)).find((path) => existsSync(path));
}

/** Names of programs, or absolute paths of files, from these Debian packages. */
function debian(packages: string, ...files: string[]): Need {
  const isThere = (file: string) =>
    file.startsWith('/') ? existsSync(file) : findProgram(file) !== undefined;
  return { packages: packages.split(' '), isMet: () => files.every(isThere) };
}

const found = new Map<string, string | undefined>();

function find(script: string): string | undefined {
  if (!found.has(script)) {
    const { status, stdout } = spawnSync(process.execPath, [join(root, script), '--find'], {
      encoding: 'utf8',
    });
    found.set(script, status === 0 ? stdout : undefined);
  }
  return found.get(script);
}

function installedBy(script: string): Need & { readonly script: string } {
  return { script, isMet: () => find(script) !== undefined };
}

const succeeds = (program: string, ...args: string[]) =>
  spawnSync(program, args, { cwd: root, stdio: 'ignore' }).status === 0;
const isRoot = () => process.getuid?.() === 0;
const pythonModule = (name: string) => `/usr/lib/python3/dist-packages/${name}`;

const scripted = {
  actionlint: installedBy('scripts/programs/actionlint.mjs'),
  'etcd-3.6': installedBy('scripts/programs/etcd.mjs'),
  'go-clients': installedBy('scripts/programs/go-clients.mjs'),
  'grpc-tools': installedBy('scripts/programs/grpc-tools.mjs'),
  krakend: installedBy('scripts/programs/krakend.mjs'),
  'memberlist-peer': installedBy('scripts/programs/memberlist-peer.mjs'),
  'oldest-python': installedBy('scripts/programs/oldest-python.mjs'),
  'packaged-node': installedBy('scripts/package/packaged-node.mjs'),
  'oauth2-proxy': installedBy('scripts/programs/oauth2-proxy.mjs'),
  pebble: installedBy('scripts/programs/pebble.mjs'),
  'python-clients': installedBy('scripts/programs/python-clients.mjs'),
  'python-tools': installedBy('scripts/programs/python-tools.mjs'),
  seaweedfs: installedBy('scripts/programs/seaweedfs.mjs'),
  sops: installedBy('scripts/programs/sops.mjs'),
};

/** All that tests may need beyond Node.js and the tools that every Linux has. */
export const knownNeeds: Readonly<Record<NeedName, Need>> = {
  age: debian('age', 'age'),
  alertmanager: debian('prometheus-alertmanager', 'prometheus-alertmanager'),
  apt: debian('apt', 'apt-get'),
  bind: debian('bind9 python3-dnspython', '/usr/sbin/named', pythonModule('dns')),
  binutils: debian('binutils', 'strip'),
  'ca-certificates': debian('ca-certificates', '/etc/ssl/certs/ca-certificates.crt'),
  chromium: debian('chromium', '/usr/bin/chromium'),
  curl: debian('curl', 'curl'),
  'docker-registry': debian('docker-registry', 'docker-registry'),
  dpkg: debian('dpkg', 'dpkg', 'dpkg-deb', '/var/lib/dpkg/status'),
  'dpkg-dev': debian('dpkg-dev', 'dpkg-scanpackages'),
  etcd: debian('etcd-server etcd-client', 'etcd', 'etcdctl'),
  'firefox-esr': debian('firefox-esr', '/usr/bin/firefox-esr'),
  fish: debian('fish', '/bin/fish'),
  git: debian('git', 'git'),
  go: { remedy: 'install Go 1.27 or newer', isMet: () => findProgram('go') !== undefined },
  gpg: debian('gpg gpg-agent', 'gpg', 'gpg-agent'),
  haproxy: debian('haproxy socat', 'haproxy', 'socat'),
  iproute2: debian('iproute2', 'ip', 'ss'),
  jq: debian('jq', 'jq'),
  knot: debian('knot python3-dnspython', '/usr/sbin/knotd', pythonModule('dns')),
  lintian: debian('lintian man-db', 'lintian', 'man'),
  logrotate: debian('logrotate', 'logrotate'),
  nftables: debian('nftables', 'nft'),
  nginx: debian('nginx', 'nginx'),
  'nginx-stream': debian('libnginx-mod-stream', '/usr/lib/nginx/modules/ngx_stream_module.so'),
  openssl: debian('openssl', 'openssl'),
  patroni: debian('patroni python3-etcd', pythonModule('patroni'), pythonModule('etcd')),
  perl: debian('perl-base', 'perl'),
  php: debian('php-cli', 'php'),
  'php-fpm': debian(
    'php-fpm apache2-bin media-types',
    '/usr/sbin/apache2',
    '/usr/lib/php/php-fpm-socket-helper',
  ),
  postfix: debian('postfix', '/usr/lib/postfix/sbin/master'),
  postgresql: debian(
    'postgresql python3-psycopg2',
    '/usr/bin/pg_ctlcluster',
    'psql',
    pythonModule('psycopg2'),
  ),
  prometheus: debian('prometheus', '/usr/bin/prometheus', 'promtool'),
  ps: debian('procps', 'ps'),
  pyflakes: debian('python3-pyflakes', pythonModule('pyflakes')),
  python3: debian('python3', '/usr/bin/python3'),
  rpm: debian('rpm', 'rpm', 'rpmbuild'),
  rsyslog: debian('rsyslog rsyslog-gnutls', '/usr/sbin/rsyslogd', '/var/lib/dpkg/info/rsyslog-gnutls.list'),
  ruby: debian('ruby', 'ruby'),
  serf: debian('serf', 'serf'),
  skopeo: debian('skopeo', 'skopeo'),
  'redis-server': debian('redis-server python3-redis', '/usr/bin/redis-server', pythonModule('redis')),
  slapd: debian('slapd ldap-utils python3-ldap', '/usr/sbin/slapd', 'ldapsearch', pythonModule('ldap')),
  ssh: debian('openssh-client', 'ssh', 'ssh-keygen'),
  sshd: debian('openssh-server openssh-client', '/usr/sbin/sshd', 'ssh'),
  syncthing: debian('syncthing', '/usr/bin/syncthing'),
  tcsh: debian('tcsh', '/bin/tcsh'),
  'systemd-analyze': debian('systemd tzdata', 'systemd-analyze'),
  tinyproxy: debian('tinyproxy-bin', 'tinyproxy'),
  zip: debian('zip unzip', 'zip', 'unzip'),
  zsh: debian('zsh', '/bin/zsh'),
  ...scripted,
  root: { remedy: 'run the test as root', isMet: isRoot },
  /** File systems and mount namespaces. In a container, even root may not be allowed to. */
  mount: {
    remedy: 'run the test as root, outside of a container',
    isMet: () => isRoot() && succeeds('unshare', '--mount', 'true'),
  },
  /** An ordinary user gets one inside a user namespace. */
  'network-namespace': {
    remedy: 'run the test as root, outside of a container',
    isMet: () => succeeds('unshare', '--net', ...(isRoot() ? [] : ['--map-root-user']), 'true'),
  },
  ipv6: {
    remedy: 'enable IPv6 on the loopback interface',
    optional: true,
    isMet: () =>
      Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1')),
  },
  'git-clone': {
    remedy: 'run the test in a Git clone that you own',
    isMet: () => existsSync(join(root, '.git')) && succeeds('git', 'rev-parse', 'HEAD'),
  },
  'git-history': {
    remedy: 'use a full Git clone (git fetch --unshallow)',
    optional: true,
    isMet: () =>
      existsSync(join(root, '.git')) &&
      spawnSync('git', ['rev-parse', '--is-shallow-repository'], { cwd: root, encoding: 'utf8' }).stdout ===
        'false\n',
  },
};

/** Makes a `needs` for another table. It checks each entry at most once. */
export function needsFrom<Name extends string>(
  table: Readonly<Record<Name, Need>>,
  env: NodeJS.ProcessEnv,
): (...names: Name[]) => string | false {
  const met = new Map<Name, boolean>();
  return (...names) => {
    for (const name of names) if (!met.has(name)) met.set(name, table[name].isMet());
    const missing = [...new Set(names)].filter((name) => !met.get(name));
    if (missing.length === 0) return false;
    const entries = missing.map((name) => table[name]);
    const packages = new Set(entries.flatMap(({ packages }) => packages ?? []));
    const remedies = new Set([
      ...(packages.size === 0 ? [] : [`apt-get install ${[...packages].join(' ')}`]),
      ...entries.flatMap(({ script, remedy }) => (script ? `node ${script} --install` : (remedy ?? []))),
    ]);
    const reason = `needs ${missing.join(', ')}: ${[...remedies].join('; ')}`;
    if (env['CI'] === 'true' && entries.some(({ optional }) => !optional)) throw new Error(reason);
    return reason;
  };
}

/**
 * Declares what a test needs: `t.test(title, { skip: needs('nginx') }, ...)`. Returns false if all is there, otherwise
 * a reason such as `needs nginx: apt-get install nginx`.
 *
 * @throws Error with that reason if `CI` is `true`, unless all that is missing is optional
 */
export const needs: (...names: NeedName[]) => string | false = needsFrom(knownNeeds, process.env);

/**
 * Where a script has installed its programs, in the shape that the script prints.
 *
 * @throws Error if they aren't installed
 */
export function installed<Paths>(name: ScriptedName): Paths {
  const json = find(scripted[name].script);
  if (json === undefined) throw new Error(String(needs(name)));
  return JSON.parse(json) as Paths;
}
