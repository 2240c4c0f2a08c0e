import { spawn } from 'node:child_process';

/** Opens a link with `BROWSER`, or in the desktop's browser if a person is at it. Failures are ignored. */
export function openBrowser(link: string): void {
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY, SSH_CONNECTION } = process.env;
  const desktop = process.platform === 'darwin' ? 'open' : (DISPLAY || WAYLAND_DISPLAY) && 'xdg-open';
  const program = BROWSER || (process.stderr.isTTY && !SSH_CONNECTION && desktop);
  if (!program) return;
  spawn(program, [link], { detached: true, stdio: 'ignore' })
    .on('error', () => undefined)
    .unref();
}
