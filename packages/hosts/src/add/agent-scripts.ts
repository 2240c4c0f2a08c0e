import { configPath } from './agent-config.js';

/** Prints a line of words (`active`, `enabled`, `controller`), then the agent's configuration. */
export const readAgentScript: string = `
echo $(systemctl is-active shoal-agent; systemctl is-enabled shoal-agent
  [ -e /usr/lib/shoal/controller.cjs ] && echo controller)
[ ! -e ${configPath} ] || cat ${configPath}`;

/** Prints `FILE CLUSTER-ID` for each identity in the data directory `$1`. The keys stay on the host. */
export const identitiesScript = `
for file in identity.json identity.json.left enrolling.json; do
  [ ! -e "$1/$file" ] || echo "$file $(sed -n 's/.*"clusterId": *"\\([^"]*\\)".*/\\1/p' "$1/$file")"
done`;

/** Replaces the configuration with `$1`. Input could end early with the connection; an argument can't. */
export const writeConfigScript: string = `
umask 077
printf %s "$1" | cat > ${configPath}.new && sync ${configPath}.new && exec mv ${configPath}.new ${configPath}
rm -f ${configPath}.new
exit 1`;

/** Enables and starts the agent. Prints the host's time before the start. */
export const startScript = `
set -e
systemctl --quiet enable shoal-agent
date +%s.%N | cut -c-17
systemctl start shoal-agent`;

/** Prints the agent's log since the time `$1`. */
export const journalScript =
  'journalctl --unit=shoal-agent --since="@$1" --output=cat --no-pager --quiet --all';
