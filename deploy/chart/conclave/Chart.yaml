apiVersion: v2
name: conclave
description: A coordination service for clients of ZooKeeper and etcd
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.25.0-0"
keywords: [zookeeper, etcd, coordination]
