import { Option } from 'commander';

/** `--local`, for commands that an agent can answer. */
export function localOption(): Option {
  return new Option(
    '--local [dir]',
    "Ask this host's agent, by its data directory or socket; works without the controller",
  );
}
