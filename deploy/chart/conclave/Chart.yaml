apiVersion: v2
name: conclave
description: A coordination service for clients of ZooKeeper and etcd
type: application
version: 0.8.0-SNAPSHOT
appVersion: 0.8.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
keywords: [zookeeper, etcd, coordination]
