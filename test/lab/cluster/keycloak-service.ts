import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createKeyAndCsr, createLogger } from '@shoal/common';
import type { RunningController } from '@shoal/controller';
import { builtinCluster } from '@shoal/controller/testing/fake-cluster';
import type { Test } from 'tap';
import type { Keycloak } from './keycloak.js';

const root = join(import.meta.dirname, '../../../..');
const { ServiceAuthority } = (await import(
  join(root, 'packages/controller/dist/fleet/certificate-delivery/service-authority.js')
)) as typeof import('../../../packages/controller/src/fleet/certificate-delivery/service-authority.js');

/** The development mode has no TLS. */
const applyLogins = `
import http.client, json, sys
import host
host.AUTHORITY = None
import admin, logins
admin.Connection.connect = http.client.HTTPConnection.connect
settings, secret, clients = json.load(sys.stdin)
api = admin.Admin(settings, secret)
api.log_in()
logins.apply(api, clients)
`;

/** A controller whose one node installs nothing, with a Keycloak on loopback in the place of its service. */
export interface KeycloakService {
  readonly controller: RunningController;
  /** With a certificate from the cluster's CA. */
  readonly publicUrl: string;
  /** Runs the blueprint's code for `logins` with what the node was last sent. */
  provide(): Promise<void>;
}

async function serveTls(t: Test, { parts }: RunningController, target: URL): Promise<string> {
  const logger = createLogger({ name: 'lab', level: 'silent' });
  const authority = await new ServiceAuthority({
    ...parts,
    clusterName: 'shoal',
    logger,
    now: Date.now,
  }).open();
  const { keyPem: key, csrPem } = await createKeyAndCsr();
  const leaf = { csrPem, commonName: 'id', hosts: [target.hostname], days: 1, now: Date.now() };
  const { certificatePem: cert } = await authority.issueService(leaf);
  const server = createServer({ key, cert }, (incoming, answer) => {
    const { method, url: path } = incoming;
    const headers = { ...incoming.headers, 'x-forwarded-proto': 'https', 'x-forwarded-port': '18443' };
    const outgoing = request(target, { method, path, headers }, (response) =>
      response.pipe(answer.writeHead(response.statusCode ?? 502, response.headers)),
    );
    incoming.pipe(outgoing.on('error', () => answer.destroy()));
  });
  await once(server.listen(18443, target.hostname), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  return `https://${target.hostname}:18443`;
}

/** The node's name is `id-1`. */
export async function startKeycloakService(t: Test, keycloak: Keycloak): Promise<KeycloakService> {
  const { controller, agent } = await builtinCluster(t, { 'id-1': 'default' });
  const url = new URL(keycloak.url);
  const { vault } = controller.parts;
  return {
    controller,
    publicUrl: await serveTls(t, controller, url),
    async provide() {
      const logins = agent('id-1').offers.at(-1)?.services[0]?.params['logins'];
      const clients = (logins as { secret: { secret: string } }[]).map((login) => ({
        ...login,
        secret: vault.reveal(login.secret.secret, vault.newest(login.secret.secret), []),
      }));
      const settings = {
        address: url.hostname,
        options: { 'https-port': Number(url.port) },
        moreOptions: {},
      };
      const env = { PYTHONPATH: join(root, 'blueprints/keycloak/program') };
      const run = promisify(execFile)('/usr/bin/python3', ['-B', '-c', applyLogins], { env });
      run.child.stdin?.end(JSON.stringify([settings, keycloak.clientSecret, clients]));
      await run;
    },
  };
}
