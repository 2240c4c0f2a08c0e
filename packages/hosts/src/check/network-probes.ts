import { probeTimeoutMs } from '@shoal/common';
import type { Remote } from '../ssh/index.js';
import { Report } from './report.js';

/** Time limit of each script of the check, ms. */
export const scriptTimeoutMs = 60_000;

/** A question about the network. Its answer is reported under `KIND ID`. */
export type NetworkProbe =
  /** A `ProbeOutcome`. */
  | readonly [kind: 'tcp', id: string, host: string, port: number]
  /** A `ProbeOutcome`. The packet is in base64. */
  | readonly [kind: 'udp', id: string, host: string, port: number, packet: string]
  /** The name's addresses, or `none`. No answer if the resolver is too slow. */
  | readonly [kind: 'name', name: string]
  /** The index of the first host and port that accepts TCP, or `none`. `route ID` has a socket that leads there. */
  | readonly [kind: 'first', id: string, ...hostsAndPorts: (string | number)[]];

const seconds = probeTimeoutMs / 1000;

// bash is the only program with sockets that all supported systems have.
const bashScript = `
dial() {
  error=$(timeout ${seconds} bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2" 2>&1)
}
tcp() {
  dial "$2" "$3"
  case $?:$error in
    0:*) echo "tcp $1 answered" ;;
    1:*refused*) echo "tcp $1 refused" ;;
    1:* | 124:*) echo "tcp $1 silent" ;;
  esac
}
udp() {
  if exec 3<>"/dev/udp/$2/$3"; then
    for _ in {1..${seconds}}; do
      # Each write is a packet. Rust's coreutils write line by line, and sed all at once.
      echo "$4" | base64 -d | sed '' >&3
      read -r -t 1 -n 1 -d '' <&3 && echo "udp $1 answered" && return
    done
  fi
  echo "udp $1 silent"
}
name() {
  found=$(timeout 2 getent ahosts -- "$1")
  case $? in
    0) echo "name $1" $found ;;
    2) echo "name $1 none" ;;
  esac
}
route() {
  exec 3<>"/dev/udp/$2/$3"
  cat /proc/net/udp /proc/net/udp6 | awk -v id="$1" -v socket="$(readlink /proc/self/fd/3)" '
    "socket:[" $10 "]" == socket { $4 = "07"; print "route", id, $0 }'
}
first() {
  id=$1 attempts= index=0
  shift
  while [ $# -gt 0 ]; do
    dial "$1" "$2" >/dev/null 2>&1 &
    attempts="$attempts $! $1 $2"
    shift 2
  done
  set -- $attempts
  while [ $# -gt 0 ]; do
    if wait "$1"; then echo "first $id $index"; route "$id" "$2" "$3"; return; fi
    index=$((index + 1))
    shift 3
  done
  echo "first $id none"
}
set -f
type timeout base64 sed >/dev/null || exit
for question; do $question & done
wait
`;

/** Asks a host all questions at once. Those that it can't answer are missing in the report. */
export async function runProbes(
  remote: Remote,
  questions: readonly NetworkProbe[],
  signal: AbortSignal | undefined,
): Promise<Report> {
  const args = [bashScript, 'shoal-check', ...questions.map((question) => question.join(' '))];
  const { stdout } = await remote.run('bash --norc -c "$@" </dev/null', {
    args,
    signal,
    timeoutMs: scriptTimeoutMs,
  });
  return new Report(stdout);
}
