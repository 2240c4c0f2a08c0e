import { taskOutputBytes } from '@shoal/common';
import { taskRuntimeDirectory } from '../model/task-names.js';

/**
 * The script that starts a task's unit and records the run, also without the agent. It is a unit of its own, because
 * it runs as root and must not get the service's environment. `tasks/run-files.ts` reads what it writes.
 */
export const taskRecorder: string = `# Written by Shoal. Changes are overwritten.
directory=$1 key=$2 nodes=$3 id=$4
unit=shoal-task-$key.service runtime=${taskRuntimeDirectory}/$key
umask 077
mkdir -p "$directory" ${taskRuntimeDirectory} && cd "$directory" || exit
note() { printf '%s\\n' "$@" >> "$run.run" && sync "$run.run" .; }
finish() { note "$@" "ended=$(date +%s%3N)"; exit 0; }

run=$key.$id
if [ "$id" = schedule ]; then
  [ -e "$key.paused" ] && exit 0
  if [ "$nodes" = one ]; then
    # While this node is the chosen one, its agent renews this file.
    chosen=$(cat "$runtime.chosen" 2> /dev/null) && [ $(($(cut -d. -f1 /proc/uptime) - chosen)) -le 6 ] || exit 0
  fi
  run=$key.$(printf %.12s "$INVOCATION_ID") minute=$(($(date +%s) / 60)) last=$(cat "$key.last" 2> /dev/null)
  note trigger=schedule "started=$(date +%s%3N)"
  # As in cron, a step back of more than three hours is a correction.
  [ $((last - minute)) -ge 0 ] && [ $((last - minute)) -le 180 ] && finish Result=clock
  echo $minute > "$key.last"
fi
exec 9> "$runtime.lock"
flock -n 9 || finish Result=overlap

rm -f "$runtime.pipe"
mkfifo -m 622 "$runtime.pipe" || finish Result=resources
tail -c ${taskOutputBytes + 1} < "$runtime.pipe" > "$run.out" &
exec 8> "$runtime.pipe"
outcome=Result=success
if ! systemctl start "$unit" 2> /dev/null; then
  outcome=$(systemctl show -p Result -p ExecMainStatus "$unit" | sed s/=success/=canceled/)
  systemctl reset-failed "$unit"
fi
exec 8>&-
wait
finish "$outcome"
`;
