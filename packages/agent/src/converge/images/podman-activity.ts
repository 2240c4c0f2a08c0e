import { type RunCommand, wrapping } from '../../host/command.js';

/** Notices when the agent runs podman. While podman unpacks or deletes a layer, every other podman command waits. */
export class PodmanActivity {
  /** Use this for all commands of the agent. */
  readonly run: RunCommand;
  #started = 0;
  #ended = 0;

  constructor(run: RunCommand) {
    this.run = wrapping(run, (command, options) => {
      if (command[0] !== 'podman') return run(command, options);
      this.#started += 1;
      return run(command, options).finally(() => {
        this.#ended += 1;
      });
    });
  }

  /** Returns a function that tells whether podman has run at any time since this call. */
  watch(): () => boolean {
    const ended = this.#ended;
    return () => this.#started > ended;
  }
}
