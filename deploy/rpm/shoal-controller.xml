<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Shoal controller</short>
  <description>Gossip, the web console, and the connections of agents and the shoal command.</description>
  <port protocol="udp" port="9896"/>
  <port protocol="tcp" port="9896"/>
  <port protocol="tcp" port="9897"/>
  <port protocol="tcp" port="9898"/>
</service>
