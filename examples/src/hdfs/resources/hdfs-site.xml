<?xml version="1.0"?>
<!-- HdfsFailover sets the variables "example.*" as system properties. Files go to the current folder. -->
<configuration>
  <!-- This setting points HDFS at Conclave. -->
  <property><name>ha.zookeeper.quorum</name><value>${example.servers}</value></property>
  <property><name>ha.zookeeper.session-timeout.ms</name><value>10000</value></property>
  <property><name>dfs.ha.automatic-failover.enabled</name><value>true</value></property>
  <!-- Only right if the old NameNode is dead, as here. In production, use JournalNodes and real fencing. -->
  <property><name>dfs.ha.fencing.methods</name><value>shell(true)</value></property>
  <property><name>dfs.namenode.shared.edits.dir</name><value>file://${user.dir}/edits</value></property>

  <property><name>fs.defaultFS</name><value>hdfs://example</value></property>
  <property><name>dfs.nameservices</name><value>example</value></property>
  <property><name>dfs.ha.namenodes.example</name><value>nn1,nn2</value></property>
  <property><name>dfs.ha.namenode.id</name><value>${example.node}</value></property>
  <property><name>hadoop.tmp.dir</name><value>${user.dir}/${example.node}</value></property>
  <property><name>dfs.replication</name><value>1</value></property>
  <property>
    <name>dfs.client.failover.proxy.provider.example</name>
    <value>org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider</value>
  </property>

  <!-- All ports are on the loopback interface. A ZKFC listens on its NameNode's address. -->
  <property><name>dfs.namenode.rpc-address.example.nn1</name><value>127.0.0.1:${example.port.0}</value></property>
  <property><name>dfs.namenode.rpc-address.example.nn2</name><value>127.0.0.1:${example.port.1}</value></property>
  <property><name>dfs.namenode.http-address.example.nn1</name><value>127.0.0.1:${example.port.2}</value></property>
  <property><name>dfs.namenode.http-address.example.nn2</name><value>127.0.0.1:${example.port.3}</value></property>
  <property><name>dfs.ha.zkfc.port.example.nn1</name><value>${example.port.4}</value></property>
  <property><name>dfs.ha.zkfc.port.example.nn2</name><value>${example.port.5}</value></property>
  <property><name>dfs.datanode.hostname</name><value>127.0.0.1</value></property>
  <property><name>dfs.datanode.address</name><value>127.0.0.1:0</value></property>
  <property><name>dfs.datanode.ipc.address</name><value>127.0.0.1:0</value></property>
  <property><name>dfs.datanode.http.address</name><value>127.0.0.1:0</value></property>
</configuration>
