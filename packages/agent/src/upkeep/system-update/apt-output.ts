/** What a simulated upgrade would do. */
export interface Simulation {
  /** Installed packages that get a newer version. */
  readonly upgraded: readonly string[];
  /** Packages whose installation was interrupted or has failed. */
  readonly unfinished: readonly string[];
}

/** Reads the output of `apt-get --simulate`: `Inst nginx [1.18] (1.22 Debian [amd64])`, `Conf nginx (...)`. */
export function readSimulation(lines: readonly string[]): Simulation {
  const names = (pattern: RegExp): string[] => lines.flatMap((line) => pattern.exec(line)?.[1] ?? []);
  const unpacked = new Set(names(/^Inst (\S+) /));
  return {
    upgraded: names(/^Inst (\S+) \[/),
    unfinished: names(/^Conf (\S+) /).filter((name) => !unpacked.has(name)),
  };
}

/**
 * The packages in the output of `apt-cache policy` that have a newer version in a security suite. That version
 * needn't be the newest: a point release may have replaced the fix.
 */
export function withSecurityFix(lines: readonly string[]): Set<string> {
  const found = new Set<string>();
  let name: string | undefined;
  for (const line of lines) {
    name = /^(\S+):$/.exec(line)?.[1] ?? name;
    // Versions are listed from the newest to the oldest, and this is the installed one.
    if (line.startsWith(' ***') || line.includes('Installed: (none)')) name = undefined;
    if (name !== undefined && /^ +-?\d+ \S+ \S*security\S* .*Packages$/.test(line)) found.add(name);
  }
  return found;
}

/** apt_preferences(5) that keep packages at their installed versions. */
export function keepInstalled(names: readonly string[]): string {
  return `Package: ${names.join(' ')}\nPin: release a=now\nPin-Priority: 1001\n\n`;
}
