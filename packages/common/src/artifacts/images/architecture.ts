import { debianArchitecture } from '../packages/platform.js';

/** The names of Debian and Node.js that differ from those in images. */
const imageNames = new Map([
  ['armel', 'arm'],
  ['armhf', 'arm'],
  ['i386', '386'],
  ['ia32', '386'],
  ['ppc64el', 'ppc64le'],
  // Node.js has one name for both byte orders, and runs on Linux only with this one.
  ['ppc64', 'ppc64le'],
]);

/** The name that images use for a processor that Node.js or Debian has named. */
export function imageArchitecture(name: string): string {
  return imageNames.get(name) ?? debianArchitecture(name);
}
