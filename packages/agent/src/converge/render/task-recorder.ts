import { taskOutputBytes } from '@shoal/common';
import {
  liveOutputDirectory,
  segmentBytes,
  taskMarkSeconds,
  taskRuntimeDirectory,
  unsavedRunsDirectory,
} from '../model/task-names.js';

/** A shell function that stores its input in the directory $1. If that is full, the task must still be able to write. */
export const writeSegments: string = `write_segments() {
  n=0 unbuffered='stdbuf -o0'
  # Some builds of Rust's coreutils have no stdbuf. Their head doesn't need it.
  $unbuffered true > /dev/null 2>&1 || unbuffered=
  while $unbuffered head -c ${segmentBytes} > "$1/$n" && [ -s "$1/$n" ]; do
    rm -f "$1/$((n - 4))"
    n=$((n + 1))
  done
  [ -z "$(tail -c 1 | od -An)" ] || rm -rf "$1"
}`;

/**
 * The script that starts a task's unit and records the run, also without the agent. It is a unit of its own, because
 * it runs as root and must not get the service's environment. `tasks/run-files.ts` reads what it writes. Its mode is the
 * task's `nodes`, or `attached` for the other end of `tasks/task-session.ts`.
 */
export const taskRecorder: string = `# Written by Shoal. Changes are overwritten.
directory=$1 key=$2 mode=$3 id=$4
unit=shoal-task-$key.service runtime=${taskRuntimeDirectory}/$key
umask 077
unsaved=${unsavedRunsDirectory}
mkdir -p "$directory" "$unsaved" && cd "$directory" || exit
note() { printf '%s\\n' "$@" >> "$run.run" && sync "$run.run" . || printf '%s\\n' "$@" >> "$unsaved/$run.run"; }
keep_output() { tee "$run.out" "$unsaved/$run.out" > /dev/null && rm -f "$unsaved/$run.out"; }
# Rust's date refuses or ignores a width, as in %3N.
now() { echo $(($(date +%s%N) / 1000000)); }
finish() { note "$@" "ended=$(now)"; exit 0; }
start() {
  outcome=Result=success began=$(date +%s)
  systemctl start "$unit" 2> /dev/null && return
  outcome=$(systemctl show -p Result -p ExecMainStatus "$unit" | sed s/=success/=canceled/)
  systemctl reset-failed "$unit"
  # If systemd couldn't set the sandbox up, only the journal has the cause.
  journalctl --sync
  journalctl --quiet --output cat --priority err --since "@$began" --unit "$unit" | grep -v '^Failed to start' >&8
}
${writeSegments}

run=$key.$id
if [ "$id" = schedule ]; then
  [ -e "$key.paused" ] && exit 0
  if [ "$mode" = one ]; then
    # While this node is the chosen one, its agent renews this file.
    chosen=$(cat "$runtime.chosen" 2> /dev/null) && [ $(($(cut -d. -f1 /proc/uptime) - chosen)) -le ${taskMarkSeconds} ] || exit 0
    # The uptime of a virtual machine can stand still during a pause.
    renewed=$(stat -c %Y "$runtime.chosen") && [ $(($(date +%s) - renewed)) -le ${taskMarkSeconds} ] || exit 0
  fi
  run=$key.$(printf %.12s "$INVOCATION_ID") minute=$(($(date +%s) / 60)) last=$(cat "$key.last" 2> /dev/null)
  note trigger=schedule "started=$(now)"
  # As in cron, a step back of more than three hours is a correction.
  [ $((last - minute)) -ge 0 ] && [ $((last - minute)) -le 180 ] && finish Result=clock
  echo $minute > "$key.last"
fi
exec 9> "$runtime.lock"
flock -n 9 || finish Result=overlap

if [ "$mode" = attached ]; then
  # Opened like this, none of the FIFOs waits for an agent that is gone.
  session=$runtime.session
  [ -p "$session/control" ] || finish Result=canceled
  exec 4<> "$session/control" 3< "$session/control" 4>&- 6<> "$session/out" 7<> "$session/in" 8<> "$session/err"
  # The input only ends when the agent says that it is complete. Without the agent, the task is stopped.
  { while read -r _ <&3; do exec 7>&-; done; while :; do systemctl stop "$unit"; sleep 1; done; } 6>&- 8>&- 9>&- &
  exec 3<&- 7>&-
  start
  kill $!
  finish "$outcome"
fi

rm -f "$runtime.pipe"
mkfifo -m 622 "$runtime.pipe" || finish Result=resources
if [ -e "$run.args" ]; then cat "$run.args"; fi > "$runtime.args" || finish Result=resources
live=${liveOutputDirectory}/$run
rm -rf "${liveOutputDirectory}/$key".*
mkdir -p "$live"
{ tee /dev/fd/7 < "$runtime.pipe" | write_segments "$live"; } 7>&1 | tail -c ${taskOutputBytes + 1} | keep_output &
exec 8> "$runtime.pipe"
start
exec 8>&-
wait
: > "$runtime.args"
finish "$outcome"
`;
