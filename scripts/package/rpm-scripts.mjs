// What the .rpm packages run on a host: Debian's scripts, with the arguments that dpkg would give them.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './repository.mjs';

/** The text of a file in deploy/debian/<name>; undefined if the package has none. */
export function debianFile(name, file) {
  const path = join(root, 'deploy/debian', name, file);
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}

/** The scriptlet sections of a package's spec. */
export function scriptlets(name) {
  const commands = readFileSync(join(root, 'deploy/rpm/debian-commands.sh'), 'utf8');
  // rpm's argument is the number of the package's versions that will be installed afterwards.
  const onlyRemoval = '[ "$1" = 0 ] || exit 0; set -- remove';
  const sections = [
    ['pre', 'preinst', 'if [ "$1" = 1 ]; then set -- install; else set -- upgrade; fi'],
    ['post', 'postinst', 'upgraded=; [ "$1" = 1 ] || upgraded=yes; set -- configure $upgraded'],
    ['preun', 'prerm', `${onlyRemoval}\nsystemctl --quiet disable ${name}.service || true`],
    ['postun', 'postrm', onlyRemoval],
  ];
  return sections.flatMap(([section, file, start]) => {
    const script = debianFile(name, file);
    if (script === undefined) return [];
    return [`%${section} -p /bin/bash`, [commands, start, script].join('\n').replaceAll('%', '%%')];
  });
}

/** rpm has no purge. This script removes the package if it is still there, and then its data. */
export function purgeScript(name) {
  const config = `/etc/shoal/${name.replace('shoal-', '')}.yaml`;
  return [
    `# Removes ${name} with its configuration and data, as "apt purge" does.`,
    'set -e -- purge',
    `if rpm --quiet --query ${name}; then rpm --erase ${name}; fi`,
    `rm -f ${config} ${config}.rpmsave ${config}.rpmnew ${config}.rpmorig`,
    ...(name === 'shoal-controller' ? ['userdel shoal || true'] : []),
    debianFile(name, 'postrm'),
  ].join('\n');
}
