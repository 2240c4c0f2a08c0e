import { join } from 'node:path';
import { coded } from '@shoal/common';
import { failureOf, type RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';

/** A package in a version. */
export interface PackageVersion {
  readonly name: string;
  readonly version: string;
}

const askTimeoutMs = 60_000;
/** Packages can have gigabytes. */
const packTimeoutMs = 15 * 60_000;

/**
 * Packs what is installed: its files as they are, what dpkg knows of it, and its scripts. Directories that are links on hosts with a merged /usr are
 * directories in packages.
 *
 * Arguments: package, target file, compression, and `unedited` to leave out configuration files that were edited. Those are never listed as
 * conffiles: dpkg would take them for the package's own, and replace them at the next upgrade.
 */
export const keepPackageScript = `set -e
name=$1 target=$2
work=$(mktemp -d "$target.XXXXXX")
trap 'rm -rf "$work"' EXIT
mkdir "$work/DEBIAN"
conffiles() { dpkg-query --show --showformat='\${Conffiles}\\n' "$name"; }
unedited() { echo "$2  $1" | md5sum --check --status 2> /dev/null; }
edited=
if [ "$4" = unedited ]; then edited=$(conffiles | while read -r path sum _; do unedited "$path" "$sum" || echo "\${path#/}"; done); fi
there() { grep -vxF -e "$edited" | while IFS= read -r path; do if [ -e "/$path" ] || [ -L "/$path" ]; then printf '%s\\n' "$path"; fi; done; }
dpkg-query --listfiles "$name" | sed -n 's|^/||p' | grep -vxE '|[.]|s?bin|lib(|32|64|x32)' | there > "$work/DEBIAN/files"
tar --create --directory=/ --no-recursion --verbatim-files-from --files-from="$work/DEBIAN/files" | tar --extract --directory="$work" --preserve-permissions
rm "$work/DEBIAN/files"
dpkg-query --status "$name" | awk '/^ / { if (kept) print; next } { kept = !/^(Status|Config-Version|Conffiles):/ } kept' > "$work/DEBIAN/control"
for file in $(dpkg-query --control-list "$name"); do
  [ "$file" = md5sums ] || cp -p "$(dpkg-query --control-path "$name" "$file")" "$work/DEBIAN/$file"
done
conffiles | while read -r path sum _; do
  if unedited "$work$path" "$sum"; then echo "$path" >> "$work/DEBIAN/conffiles"; fi
done
dpkg-deb -Z"$3" -z1 --build "$work" "$target" > /dev/null
`;

/** Whether the host's package sources offer this version, so that it can be installed again. */
export async function isOffered({ name, version }: PackageVersion, ask: RunCommand): Promise<boolean> {
  const { lines } = await ask(['apt-cache', 'madison', name], { timeoutMs: askTimeoutMs });
  return lines.some((line) => line.split('|')[1]?.trim() === version);
}

/** Creates a package file from an installed package, and resolves with its path. */
export async function keepPackage(
  { name, version }: PackageVersion,
  directory: string,
  ask: RunCommand,
): Promise<string> {
  const target = join(directory, `${name}_${version.replace(/[^\w.+~-]/g, '_')}.deb`);
  const result = await ask(['sh', '-c', keepPackageScript, 'keep-package', name, target, 'gzip'], {
    timeoutMs: packTimeoutMs,
  });
  const failure = failureOf('the backup script', result, packTimeoutMs);
  if (failure === undefined) return target;
  const why = `the host's package sources no longer have version ${version} of package "${name}", and the installed one couldn't be backed up: ${failure}`;
  throw new StepError(coded('package-backup-failed', { detail: why }), result.lines);
}
