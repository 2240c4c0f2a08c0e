# All releases in $0 except the wanted one, $1, and two others: the one that the file $2 names, then the newest.
oldReleases: |-
  { grep -os "$0/[0-9a-f]*/" "$2"; ls -dt "$0"/*/ 2> /dev/null; } | awk -v wanted="$1/" '$0 != wanted && !seen[$0]++' | tail -n +3
