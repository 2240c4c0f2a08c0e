#note `agent`: the address at which only the agent asks nginx, or nothing. `ports`: those that follow listenOn.
# nginx can't bind to all addresses of a port while it listens on one of them, or the other way round. So before listenOn changes, it reloads its present
# configuration with both, as sockets that may share the port; the new configuration then keeps the one that it wants.
- id: listener
  type: exec
  check:
    - sh
    - -c
    - &listener |
      action=$1 config=$2 wanted=$4 own=$5 agent=$6 ports=$7
      { read -r pid < "$3" && read -r name < "/proc/$pid/comm"; } 2> /dev/null && [ "$name" = nginx ] || exit 0
      # Whether the sockets at a port are for "all" addresses or those of the "node". The kernel lists listeners first.
      held() {
        ls -l "/proc/$pid/fd" | awk -v port="$(printf %04X "$1")" '
          function look(table) {
            getline < table
            while ((getline < table) > 0 && $4 == "0A") {
              split($2, at, ":")
              if (($10 in ours) && at[2] "" == port "") printf "%s ", (at[1] ~ /^0+$/ ? "all" : "node")
            }
          }
          sub(/.*socket:./, "") { sub(/.$/, ""); ours[$0] = 1 }
          END { look("/proc/net/tcp"); look("/proc/net/tcp6") }
        '
      }
      # Whether each port that is in use has a socket of that kind.
      has() {
        for port in $ports; do
          case " $(held "$port")" in " " | *" $1 "*) ;; *) return 1 ;; esac
        done
      }
      [ "$action" = check ] && { has "$wanted"; exit; }
      cp -p "$config" "$config.shoal-before" && cp -p "$config" "$config.shoal-both" || exit 1
      # The package's own configuration has its listeners in other files.
      awk '
        $1 != "include" || $2 !~ /^[-_.A-Za-z0-9\/]+\/(sites-enabled|conf[.]d)\/[*][.a-z]*;$/ { print; next }
        { files = "awk 1 " $2 " :"; while ((files | getline line) > 0) print line }
      ' "$config" > "$config.shoal-whole" 2> /dev/null
      awk -v own="$own" -v agent="$agent" -v ports="$ports" '
        function both(address) { if (!(address in seen)) { seen[address] = 1; printf "listen %s%s reuseport; ", address, flags } else printf "listen %s%s; ", address, flags }
        BEGIN { count = split(ports, list, " "); for (i = 1; i <= count; i++) used[list[i]] = 1 }
        FNR == NR { if ($1 == "listen") present[$2] = 1; next }
        $1 == "worker_processes" { print "worker_processes 1;"; next }
        $1 != "listen" { print; next }
        {
          line = $0; sub(/;.*/, "", line); sub(/^[ \t]*listen[ \t]+/, "", line)
          address = line; sub(/ .*/, "", address); flags = substr(line, length(address) + 1)
          port = address; sub(/.*:/, "", port)
          if (!(port in used)) { print; next }
          if (address == agent ":" port) both(address)
          else if (address == "[::]:" port) { if (own !~ /^\[/) print }
          else {
            both(own ":" port); both(port)
            if (own ~ /^\[/) both("[::]:" port)
            if (agent != "" && !((agent ":" port ";") in present)) both(agent ":" port)
          }
          print ""
        }
      ' "$config.shoal-whole" "$config.shoal-whole" > "$config.shoal-both"
      rm "$config.shoal-whole"
      mv "$config.shoal-both" "$config"
      kill -HUP "$pid"
      for try in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20; do
        has all && has node && break
        sleep 0.2
      done
      mv "$config.shoal-before" "$config"
      [ "$action" = undo ] && { kill -HUP "$pid"; exit; }
      has "$wanted" || { echo "nginx can't listen on other addresses than before: see its error log"; exit 1; }
    - listener
    - check
    - &config "{{ config }}"
    - &pid "{{ pidFile }}"
    - &wanted "{{ params.listenOn }}"
    - &address "{{ address }}"
    - &agent "<<agent>>"
    - &ports "<<ports>>"
  command: [sh, -c, *listener, listener, move, *config, *pid, *wanted, *address, *agent, *ports]
  undo: [sh, -c, *listener, listener, undo, *config, *pid, *wanted, *address, *agent, *ports]
