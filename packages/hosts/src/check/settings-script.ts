/** Defines `setting KEY`, which prints a top-level value of agent.yaml, and `$data`, the agent's directory. */
export const settingsScript = `
setting() { sed -n -E "s/^$1: *[\\"']?([^\\"'#]*[^\\"'#[:space:]]).*/\\1/p" /etc/shoal/agent.yaml 2> /dev/null; }
data=$(setting dataDir)
[ -n "$data" ] || data=/var/lib/shoal/agent`;
