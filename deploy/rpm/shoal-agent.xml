<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Shoal agent</short>
  <description>Gossip between the nodes and controllers of a Shoal cluster.</description>
  <port protocol="udp" port="9896"/>
  <port protocol="tcp" port="9896"/>
</service>
