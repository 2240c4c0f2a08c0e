import type { Host } from '../../machine/host.js';

/** Runs a script on a terminal of 33 rows and 111 columns, and types `keys` once `prompt` appears. Returns the screen. */
export async function onTerminal(host: Host, script: string, prompt: string, keys: string): Promise<string> {
  await host.write('/root/terminal.sh', `stty rows 33 cols 111\n${script}`);
  await host.write('/root/keys', keys);
  await host.exec(
    `cd /root; : > screen; rm -f closed
    { until grep -qF '${prompt}' screen || [ -e closed ]; do sleep 0.1; done; cat keys; until [ -e closed ]; do sleep 0.1; done; } |
      { TERM=vt100 SHELL=/bin/sh script -qfc 'sh terminal.sh' screen; touch closed; }`,
    { timeoutMs: 180_000, check: false },
  );
  return host.read('/root/screen');
}
