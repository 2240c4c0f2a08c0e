setup: echo "$(getent ahostsv4 "$(hostname)" | awk 'NR == 1 { print $1 }') controller.example" >> /etc/hosts
