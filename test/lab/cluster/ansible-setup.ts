import type { Host } from '../machine/host.js';
import type { Cluster } from './cluster.js';
import { packageFiles, packagesDirectory, packagesMount } from './shoal.js';

/** Seconds from the start of `ansible-playbook`. */
export interface AnsibleTimes {
  readonly version: string;
  /** Until nginx answers on all hosts. */
  readonly nginx: number;
  /** Until the agents have joined, too. */
  readonly all: number;
}

/** Tuned: a fork per host, pipelining, shared connections, no facts, no search for the interpreter. */
const config = (forks: number): string => `[defaults]
inventory = hosts
forks = ${forks}
remote_user = ops
gathering = explicit
interpreter_python = /usr/bin/python3
[ssh_connection]
pipelining = True
ssh_args = -o ControlMaster=auto -o ControlPersist=600s
`;

const playbook = (files: readonly string[], token: string): string => `- hosts: all
  become: true
  tasks:
    - apt: { name: nginx }
    - copy:
        dest: /etc/nginx/nginx.conf
        content: 'pid /run/nginx.pid; events {} http { server { listen 80; return 200 hello; } }'
        validate: nginx -t -c %s
    - systemd: { name: nginx, enabled: true, state: reloaded }
    - uri: { url: "http://127.0.0.1/" }
    - debug: { msg: "nginx serves at {{ now().timestamp() }}" }
      run_once: true
    - copy: { src: "${packagesMount}/{{ item }}", dest: /var/cache/ }
      loop: [${files.join(', ')}]
    - command: apt-get --yes install ${files.map((file) => `/var/cache/${file}`).join(' ')}
    - copy:
        dest: /etc/shoal/agent.yaml
        mode: "0600"
        content: "node: { site: ansible }\\ncluster: { controller: controller, token: ${token} }\\n"
    - systemd: { name: shoal-agent, enabled: true, state: started }
    - wait_for: { path: /var/lib/shoal/agent/identity.json }
`;

/**
 * Lets Ansible set up nginx on bare hosts, and then add them to the site `ansible`. Installing Ansible and the
 * hosts' Python isn't timed.
 */
export async function setUpWithAnsible(
  { controller, shoal }: Cluster,
  hosts: readonly Host[],
): Promise<AnsibleTimes> {
  const long = { timeoutMs: 600_000 };
  const install = 'apt-get -qy --no-install-recommends -o Dpkg::Options::=--force-unsafe-io install';
  await Promise.all([
    controller.exec(`${install} ansible-core`, long),
    ...hosts.map((host) => host.exec(`${install} python3-apt`, long)),
  ]);
  const token = (await shoal(['token', 'create', '--uses', String(hosts.length)])).stdout.trim();
  await controller.write('/root/ansible/ansible.cfg', config(hosts.length));
  await controller.write('/root/ansible/hosts', hosts.map(({ name }) => `${name}\n`).join(''));
  await controller.write(
    '/root/ansible/site.yml',
    playbook(packageFiles(packagesDirectory(), 'shoal', 'shoal-agent'), token),
  );
  const version = /core ([\d.]+)/.exec((await controller.exec('ansible --version')).stdout)?.[1] ?? 'unknown';
  const began = Date.now() / 1000;
  const { stdout } = await controller.exec('cd /root/ansible && ansible-playbook site.yml', long);
  return {
    version,
    nginx: Number(/nginx serves at ([\d.]+)/.exec(stdout)?.[1]) - began,
    all: Date.now() / 1000 - began,
  };
}
