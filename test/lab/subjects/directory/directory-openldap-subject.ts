import { join } from 'node:path';
import type { CommandResult } from '../../machine/command.js';
import type { DirectoryLab, Operations, Subject } from './directory-lab.js';

export const suffix = 'dc=example,dc=org';
const client = join(import.meta.dirname, '../../../../lab/subjects/directory/directory-openldap-client.py');
const socket = 'ldapi://%2Frun%2Fopenldap-ldap%2Fldapi';

export interface OpenldapSubject extends Subject {
  /** `params`: more parameters, as lines. `more`: more keys of the service, as one line. */
  spec(nodes: readonly string[], params?: readonly string[], more?: string): ReturnType<Subject['spec']>;
  /** Runs `openldap-ldap ARGS` on a node. */
  command(node: string, ...args: string[]): Promise<CommandResult>;
  /** Applies LDIF on one server. Records without `changetype` are added. */
  change(node: string, ldif: string): Promise<void>;
  /** An attribute's values in the entries of one server that match. */
  values(node: string, filter: string, attribute: string): Promise<string[]>;
}

/** The service `ldap`, and `ldap-client` on the host `app`. */
export function openldapSubject(directories: DirectoryLab): OpenldapSubject {
  const { app } = directories;
  const { lab } = directories.cluster;
  let loads = 0;

  const command: OpenldapSubject['command'] = (node, ...args) =>
    lab.host(node).exec(['openldap-ldap', ...args], { check: false, timeoutMs: 300_000 });

  const values: OpenldapSubject['values'] = async (node, filter, attribute) => {
    const search = ['ldapsearch', '-QLLLY', 'EXTERNAL', '-H', socket, '-o', 'ldif_wrap=no', '-b', suffix];
    const { stdout } = await lab.host(node).exec([...search, filter, attribute]);
    return [...stdout.matchAll(new RegExp(`^${attribute}:(:?) (.*)$`, 'gm'))].map(([, encoded, text = '']) =>
      encoded ? Buffer.from(text, 'base64').toString() : text,
    );
  };

  async function settled(nodes: readonly string[]): Promise<void> {
    const [first = ''] = nodes;
    // The spec may have more nodes, which are down.
    const isSettled = async (): Promise<boolean> => {
      const status = await command(first, 'status', '--json');
      const servers = JSON.parse(status.stdout) as { server: string; state: string; problem: unknown }[];
      const open = servers.filter(({ state, problem }) => state === 'open' && !problem);
      if (!nodes.every((node) => open.some(({ server }) => server === node))) throw new Error(status.stdout);
      const { stdout } = await command(first, 'compare', '--json');
      if ((JSON.parse(stdout) as { entry: unknown }[]).some(({ entry }) => entry)) throw new Error(stdout);
      return true;
    };
    await lab.waitFor(isSettled, { what: 'equal directories', timeoutMs: 180_000, intervalMs: 1000 });
  }

  async function loadDuring(work: () => Promise<unknown>, survivors: readonly string[]): Promise<Operations> {
    const prefix = `load${++loads}`;
    const [survivor = ''] = survivors;
    await app.copyIn(client, '/root/openldap-client.py');
    const servers = '/etc/shoal-openldap-client/ldap-client/servers.json';
    await lab.waitFor(async () => (await app.read(servers)).split('ldaps:').length > 2, { what: 'servers' });
    const server = directories.cluster.nodes.find((node) => node.running && survivors.includes(node.name));
    const { password } = JSON.parse((await server?.read('/etc/shoal-openldap/ldap/admin.json')) ?? '');
    await app.write('/root/openldap-password', password, 0o600);
    const running = app.exec(
      `echo $$ > /root/openldap.pid; PASSWORD=$(cat /root/openldap-password) exec python3 /root/openldap-client.py ${prefix}`,
      { timeoutMs: 1_200_000, check: false },
    );
    const written = (node = survivor): Promise<string[]> => values(node, `(sn=${prefix})`, 'cn');
    const patiently = { what: 'writes to the directory', timeoutMs: 120_000, intervalMs: 1000 };
    try {
      await lab.waitFor(async () => (await written()).length > 0, patiently);
      await work();
      const { length } = await lab.waitFor(() => written(), patiently);
      await lab.waitFor(async () => (await written()).length > length + 1, patiently);
    } finally {
      await app.exec('kill "$(cat /root/openldap.pid)"', { check: false });
    }
    const { stdout, stderr } = await running;
    if (stderr !== '') console.error(stderr);
    const seen = JSON.parse(stdout) as Omit<Operations, 'confirmed' | 'lost'> & { confirmed: string[] };
    await settled(survivors);
    const present = new Set(await written());
    const lost = seen.confirmed.filter((name) => !present.has(name)).length;
    return { ...seen, confirmed: seen.confirmed.length, lost };
  }

  return {
    name: 'ldap',
    spec: (nodes, params = [], more = '') => ({
      secrets: ['ldap-admin'],
      certificates: [
        'ldap: { hosts: [openldap.internal] }',
        'ldap-client: { hosts: [application.internal] }',
      ],
      services: `ldap:
  blueprint: openldap
  nodes: [${nodes.join(', ')}]
  ${more}
  params:
    certificate: { certificate: ldap }
    suffix: ${suffix}
    adminPassword: { secret: ldap-admin }
    backupDirectory: /mnt/backups
    ${params.join('\n    ')}
ldap-client:
  blueprint: openldap-client
  nodes: [app]
  params: { service: ldap, certificate: { certificate: ldap-client }, suffix: "${suffix}" }
`,
    }),
    settled,
    async silence(nodes) {
      const host = lab.host(nodes.at(-1) ?? '');
      const pid = await host.mainPid('openldap-ldap.service');
      await host.freeze(pid);
      return { node: host.name, resume: () => host.thaw(pid) };
    },
    loadDuring,
    command,
    values,
    async change(node, ldif) {
      await lab.host(node).write('/root/change.ldif', ldif);
      await lab.host(node).exec(['ldapadd', '-QY', 'EXTERNAL', '-H', socket, '-f', '/root/change.ldif']);
    },
  };
}
