# The keys that can't be combined with those of failover.yaml.
ensemble: 127.0.0.1:2181
parent: /failover/service
node: a
secretFile: failover.secret
nodes:
  a: {address: "127.0.0.1:6379", controller: "127.0.0.1:7379"}
health: {tcp: "127.0.0.1:6379", send: "PING\r\n", expect: "+PONG"}
hooks:
  becomeActive: {command: service promote}
  becomeStandby: {command: service demote}
fencing:
  - graceful: {timeout: 5s}
