# yaml-language-server: $schema=/usr/share/doc/shoal/docs/schemas/controller.schema.json
# The Shoal controller's configuration. All keys are optional; what is shown here is the default or an example.
# After a change: systemctl restart shoal-controller (the nodes and their services don't need it meanwhile).

#cluster:
#  name: shoal

# The console and the REST API. On an address that isn't loopback they use TLS by the cluster's own CA.
#http:
#  listen: 127.0.0.1:9897

# The agents' links and the shoal command.
#grpc:
#  listen: 0.0.0.0:9898
#  advertise: [controller.example.com]    # names and addresses in the certificate, by which agents reach it

#gossip:
#  listen: 0.0.0.0:9896

# Daily backups go to backups/ in the data directory. For another folder:
#backup:
#  folder: /var/backups/shoal
#  every: 24h
#  keep: 14

# Who is notified of problems. To test it: shoal alert test
#alerts:
#  receivers:
#    - webhookFile: /etc/shoal/chat-address    # Slack, Mattermost or your own program
#    - { email: ops@example.com, smtp: "mail.example.com:25" }
