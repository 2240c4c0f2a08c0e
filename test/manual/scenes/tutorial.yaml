# The lab's manual-tutorial starts from empty hosts.
nodes: [web-1, web-2]
license: false
setup: cp /run/shoal.license .
