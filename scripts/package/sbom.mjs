import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './repository.mjs';

/**
 * A package's software bill of materials, as CycloneDX 1.5. It has no time and no serial number, so that the same commit
 * makes the same package.
 * @param {object} options
 * @param {string[]} options.directories - of the npm packages inside it
 * @param {string} [options.node] - the version of Node.js, if the package carries it
 */
export function sbom({ name, version, directories, node }) {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  const libraries = directories.map((directory) => library(directory, packages[directory]?.integrity));
  const components = [...new Map(libraries.map((one) => [one.purl, one])).values()];
  if (node !== undefined)
    components.push({
      type: 'platform',
      name: 'node',
      version: node,
      purl: `pkg:generic/node@${node}`,
      cpe: `cpe:2.3:a:nodejs:node.js:${node}:*:*:*:*:*:*:*`,
      licenses: [{ expression: 'MIT' }],
    });
  const component = { type: 'application', name, version, licenses: [{ expression: 'Apache-2.0' }] };
  const document = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component },
    components,
  };
  return `${JSON.stringify(document, null, 2)}\n`;
}

/** `integrity`: of the archive that npm downloaded, from the lock file. */
function library(directory, integrity) {
  const { name, version, license } = JSON.parse(readFileSync(join(root, directory, 'package.json'), 'utf8'));
  const digest = /^sha512-(\S+)/.exec(integrity ?? '')?.[1];
  return {
    type: 'library',
    name,
    version,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
    ...(typeof license === 'string' && { licenses: [{ expression: license }] }),
    ...(digest && { hashes: [{ alg: 'SHA-512', content: Buffer.from(digest, 'base64').toString('hex') }] }),
  };
}
