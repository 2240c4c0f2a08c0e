import { Option } from 'commander';

/** `--local`, for commands that an agent can answer. */
export function localOption(): Option {
  return new Option(
    '--local [dir]',
    "Ask this host's agent instead of the controller. If the agent doesn't use the default data directory, give its directory or socket",
  );
}
