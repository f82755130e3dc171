# Every key of a failover controller's file that a release has. Add the keys of each new release.
ensemble: 127.0.0.1:2181
parent: /failover/service
node: a
secretFile: failover.secret
session:
  timeout: 10s
  demoteAhead: 1500ms
  auth: [digest:user:password]
  acl: creator
nodes:
  a:
    address: 127.0.0.1:6379
    controller: 127.0.0.1:7379
    priority: 1
    vars: {UNIT: service}
health:
  command: [service, role]
  interval: 1s
  timeout: 5s
  healthy: 1
  unhealthy: 3
  reportsRole: true
hooks:
  becomeActive:
    command: service promote
    timeout: 1m
  becomeStandby:
    http: http://127.0.0.1:6380/standby
    method: PUT
    headers: {Content-Type: text/plain}
    body: standby
    status: 204
  follow:
    command: service follow
fencing:
  - graceful: {timeout: 5s}
  - ssh: {to: root@127.0.0.1, port: 22, options: [-q], command: service stop, timeout: 5s}
  - shell: {command: power off, timeout: 5s}
  - http: {http: "http://127.0.0.1:6381/off", timeout: 5s}
election:
  pause: 1s
  cooldown: 10s
  priorityDelay: 500ms
  failBack: 1h
  stopWithin: 20s
