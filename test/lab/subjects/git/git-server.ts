import type { GitSourceView, RevisionView } from '@shoal/common';
import type { Cluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';
import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';
import { fingerprintOf } from '../../machine/ssh.js';
import { waitFor } from '../../machine/wait-for.js';

/** Layers with git, age, the SSH client, and an SSH server that isn't started. */
export async function ensureGitLayers(): Promise<string> {
  const bare = await ensureRepositoryLayer('git', ['git', 'age']);
  return ensurePreinstalledLayers('git-installed', bare, {
    packages: ['git', 'age', 'openssh-server'],
    units: ['ssh'],
  });
}

const url = 'git@forge:ops/cluster.git';

/** Signs its calls as GitHub does. Each line of ~/webhooks has a branch, a URL and a secret. */
const hook = `#!/bin/sh
while read -r before after ref; do
  body=$(printf '{"ref":"%s","before":"%s","after":"%s"}' "$ref" "$before" "$after")
  while read -r branch url secret; do
    [ "$ref" = "refs/heads/$branch" ] || continue
    signature=$(printf %s "$body" | openssl dgst -sha256 -hmac "$secret" -r | cut -d' ' -f1)
    curl -fsS --cacert ~/ca.pem -o /dev/null -H "X-Hub-Signature-256: sha256=$signature" --json "$body" "$url"
  done < ~/webhooks
done
`;

const setUp = `set -e
  useradd --create-home --shell /usr/bin/git-shell --password '*' git
  mkdir -p -m 700 /root/.ssh /home/git/.ssh
  ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
  cp /root/.ssh/id_ed25519.pub /home/git/.ssh/authorized_keys
  echo "forge $(cat /etc/ssh/ssh_host_ed25519_key.pub)" > /root/.ssh/known_hosts
  git init -q --bare --initial-branch main /home/git/ops/cluster.git
  cat > /home/git/ops/cluster.git/hooks/post-receive
  chmod +x /home/git/ops/cluster.git/hooks/post-receive
  touch /home/git/webhooks
  chown -R git: /home/git
  systemctl start ssh
  git config --global user.name Operator
  git config --global user.email ops@example.com
  git config --global gpg.format ssh
  git config --global user.signingKey /root/.ssh/id_ed25519
  git config --global commit.gpgSign true
  git config --global init.defaultBranch main
  git clone -q ${url} /root/clone`;

/** A Git server over SSH on the host `forge`, and a clone of its repository. Commits are signed with root's SSH key. */
export interface GitServer {
  /** Runs a shell command in the clone, and returns its output. */
  run(command: string): Promise<string>;
  /** Writes files of the clone: path → text. */
  write(files: Readonly<Record<string, string>>): Promise<void>;
  /** Commits all changes, and returns the commit's id. */
  commit(subject: string): Promise<string>;
  /** Lets a cluster follow a branch, with a webhook. It polls too seldom to find a commit that way. */
  connect(cluster: Cluster, branch: string, flags: readonly string[]): Promise<void>;
}

/** Starts the server on a host with `ensureGitLayers`. */
export async function startGitServer(host: Host): Promise<GitServer> {
  await host.exec(setUp, { input: hook });
  const run = async (command: string) =>
    (
      await host.exec(`set -e; cd /root/clone; export SOPS_DISABLE_VERSION_CHECK=1; ${command}`)
    ).stdout.trim();
  return {
    run,
    async write(files) {
      for (const [path, text] of Object.entries(files)) await host.write(`/root/clone/${path}`, text);
    },
    commit: (subject) => run(`git add -A; git commit -qm '${subject}'; git rev-parse HEAD`),
    async connect(cluster, branch, flags) {
      const settings = [
        '--branch',
        branch,
        '--interval',
        '1d',
        '--host-key',
        await fingerprintOf(host),
        ...flags,
      ];
      const { deployKey } = await cluster.ask<GitSourceView>('git', 'follow', url, ...settings);
      await host.exec('cat >> /home/git/.ssh/authorized_keys', { input: `${deployKey}\n` });
      const webhook = await cluster.ask<{ url: string; secret: string }>('git', 'webhook');
      await host.exec('cat >> /home/git/webhooks', { input: `${branch} ${webhook.url} ${webhook.secret}\n` });
      await host.exec('cat >> /home/git/ca.pem', {
        input: (await cluster.shoal(['controller', 'ca'])).stdout,
      });
      await cluster.shoal(['git', 'sync'], { timeoutMs: 120_000 });
    },
  };
}

/** Lets other hosts reach the console's port, which receives webhooks. */
export async function openConsolePort({ controller }: Cluster): Promise<void> {
  await controller.exec('cat >> /etc/shoal/controller.yaml', { input: 'http: { listen: "0.0.0.0:9897" }\n' });
  await controller.exec('systemctl restart shoal-controller');
  await waitFor(() => controller.exec('shoal node ls'), { what: 'the controller' });
}

/** What `shoal ARGS --json` prints on a controller's host. */
export async function askOn<T>(controller: Host, ...args: string[]): Promise<T> {
  return JSON.parse((await controller.exec(['shoal', ...args, '--json'])).stdout) as T;
}

/** The revisions, newest first. */
export const revisionsOn = (controller: Host): Promise<RevisionView[]> => askOn(controller, 'revision', 'ls');

/** Waits until the commit runs, or waits for something other than a rollout. */
export function settled(
  controller: Host,
  commit: string,
  timeoutMs: number = 240_000,
): Promise<GitSourceView> {
  return waitFor(
    async () => {
      const { source } = await askOn<{ source: GitSourceView }>(controller, 'git', 'status');
      const isHeld = source.waiting?.commit.id === commit && source.waiting.reason !== 'busy';
      return isHeld || source.running?.commit.id === commit ? source : undefined;
    },
    { what: `commit ${commit} to run or to be refused`, timeoutMs, intervalMs: 1000 },
  );
}
