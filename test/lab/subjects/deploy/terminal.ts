import type { Host } from '../../machine/host.js';

/** Runs a script on a terminal of 33 rows and 111 columns, and types `keys` once `prompt` appears. Returns the screen. */
export async function onTerminal(host: Host, script: string, prompt: string, keys: string): Promise<string> {
  await host.write('/root/terminal.sh', `stty rows 33 cols 111\n${script}`);
  await host.write('/root/keys', keys);
  await host.exec(
    // Line editors such as Ruby's wait until the terminal reports the cursor's position.
    `cd /root; : > screen; rm -f closed; reports=0
    until [ -e closed ]; do
      if [ "$(grep -aoF '[6n' screen | wc -l)" -gt $reports ]; then printf '\\033[1;2R'; reports=$((reports + 1))
      elif [ -e keys ] && grep -qF '${prompt}' screen; then cat keys; rm keys
      else sleep 0.1; fi
    done | { TERM=vt100 SHELL=/bin/sh script -qfc 'sh terminal.sh' screen; touch closed; }`,
    { timeoutMs: 180_000, check: false },
  );
  return host.read('/root/screen');
}
