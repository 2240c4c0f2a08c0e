import type { Host } from '../../machine/host.js';
import { waitFor } from '../../machine/wait-for.js';
import type { TestImage } from './containers-images.js';

/** A registry with HTTPS and a password, run by the unit `docker-registry` of a host. */
export interface LabRegistry {
  /** The start of its images' names: the host's name and a port. */
  readonly address: string;
  readonly username: string;
  readonly password: string;
  /** Its self-signed certificate (PEM), which no host trusts. */
  readonly ca: string;
  /** Pushes an image as, for example, `web:1`. Returns its full name and the digest of its manifest. */
  push(image: TestImage, as: string): Promise<{ name: string; digest: string }>;
}

const folder = '/etc/docker/registry';
const username = 'lab';
const password = 'lab-registry-password';
const config = `version: 0.1
storage: { filesystem: { rootdirectory: /var/lib/docker-registry } }
http: { addr: ":5000", tls: { certificate: ${folder}/ca.crt, key: ${folder}/tls.key } }
auth: { htpasswd: { realm: lab, path: ${folder}/htpasswd } }
`;

/** Starts a registry on a host with the layer `installed` of `ensureContainersLayers`. It also starts at boot. */
export async function startRegistry(host: Host): Promise<LabRegistry> {
  const address = `${host.name}:5000`;
  await host.write(`${folder}/config.yml`, config);
  await host.exec(`set -e; cd ${folder}
    perl -e 'print "${username}:", crypt("${password}", q($2b$04$) . "." x 22), "\\n"' > htpasswd
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry -keyout tls.key -out ca.crt \\
      -addext subjectAltName=DNS:${host.name},IP:${host.address}
    chown docker-registry tls.key
    systemctl enable --now docker-registry`);
  await waitFor(() => host.exec(['curl', '--cacert', `${folder}/ca.crt`, `https://${address}/v2/`]), {
    what: 'the registry',
  });
  return {
    address,
    username,
    password,
    ca: await host.read(`${folder}/ca.crt`),
    async push(image, as) {
      const name = `${address}/${as}`;
      const file = `/var/tmp/push-${as.replace(/\W/g, '-')}`;
      await host.copyIn(image.file, file);
      const access = ['--dest-tls-verify=false', `--dest-creds=${username}:${password}`];
      const copy = [`--digestfile=${file}.digest`, `${image.format}:${file}`, `docker://${name}`];
      await host.exec(['skopeo', 'copy', ...access, ...copy], { timeoutMs: 120_000 });
      return { name, digest: await host.read(`${file}.digest`) };
    },
  };
}
