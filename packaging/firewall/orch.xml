<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>orch</short>
  <description>The traffic between the nodes of an orch cluster: the cluster port, the tunnels of networks across hosts, encrypted networks, and WireGuard. Published ports need no rule.</description>
  <port port="2377" protocol="tcp"/>
  <port port="2377" protocol="udp"/>
  <port port="4789" protocol="udp"/>
  <port port="51820-51821" protocol="udp"/>
  <protocol value="esp"/>
</service>
