# yaml-language-server: $schema=/usr/share/doc/shoal/docs/schemas/agent.schema.json
# The Shoal agent's configuration. All keys are optional; /usr/share/doc/shoal/docs/reference/configuration-agent.md explains each.
# After a change: systemctl restart shoal-agent (services go on meanwhile).

# To join a cluster, take the comment signs away and put in a token from "shoal token create" on the controller:
#cluster:
#  controller: controller.example.com:9898
#  token: shoal1.…

# Without "cluster:" the agent manages this host alone, by the specification in /etc/shoal/local.yaml.

#node:
#  name: web-1          # default: the short host name
#  site: frankfurt      # default: default
