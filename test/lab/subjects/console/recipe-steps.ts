import type { Test } from 'tap';
import type { Cluster } from '../../cluster/cluster.js';
import { describeLoad, type LoadOptions, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';

/** Writes the cluster's spec with a recipe for `NAME.example`, and returns the file. */
export async function initRecipe(
  cluster: Cluster,
  id: string,
  name: string,
  ...settings: string[]
): Promise<string> {
  const file = `/root/${name}.yaml`;
  await cluster.controller.exec(['rm', '-f', file]);
  await cluster.shoal(['init', id, '--name', name, `host=${name}.example`, ...settings, '-o', file], {
    timeoutMs: 180_000,
  });
  return file;
}

/** Also rolls it out. */
export async function applyRecipe(
  cluster: Cluster,
  id: string,
  name: string,
  ...settings: string[]
): Promise<void> {
  await cluster.shoal(['apply', await initRecipe(cluster, id, name, ...settings)], { timeoutMs: 1_200_000 });
}

/** The body of a successful answer by this node. The certificate must be from the cluster's CA. */
export async function askNode(
  { controller, lab }: Cluster,
  { address }: Host,
  url: string,
  ...options: string[]
): Promise<string> {
  if (url.startsWith('https:'))
    await controller.exec('[ -s /root/ca.pem ] || shoal certificate ca > /root/ca.pem');
  const curl = ['curl', '-sSf', '--cacert', '/root/ca.pem', '--connect-to', `::${address}:`, ...options, url];
  return (await lab.waitFor(() => controller.exec(curl), { what: url, timeoutMs: 60_000, intervalMs: 1000 }))
    .stdout;
}

/** Asserts that no request fails during `work`. */
export async function keepsServing(
  t: Test,
  { lab }: Cluster,
  options: Omit<LoadOptions, 'requestsPerSecond'>,
  work: () => Promise<unknown>,
): Promise<void> {
  const load = startLabLoad(lab, { requestsPerSecond: 5, timeoutMs: 30_000, ...options });
  await work().finally(() => load.stop());
  const report = await load.stop();
  t.comment(describeLoad(report));
  t.equal(report.standardFailures, 0, 'the first service kept serving');
}
