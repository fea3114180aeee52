<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>orch</short>
  <description>The traffic between the nodes of an orch cluster: the cluster port, the tunnels of networks across hosts, and encrypted networks. Published ports need no rule.</description>
  <port port="2377" protocol="tcp"/>
  <port port="4789" protocol="udp"/>
  <protocol value="esp"/>
</service>
