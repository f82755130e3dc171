# Two Redis servers, one active and one standby. The same file serves both machines:
#   conclave failover --node redis1 failover.yaml

ensemble: zk1:2181,zk2:2181,zk3:2181
parent: /failover/redis          # holds the lock and the breadcrumb
secretFile: failover.secret      # beside this file, with the same word on both machines

session:
  timeout: 10s                   # a dead machine is noticed after that

nodes:
  redis1:
    address: 10.0.0.1:6379       # the service
    controller: 10.0.0.1:7420    # its controller
    priority: 10                 # preferred
  redis2:
    address: 10.0.0.2:6379
    controller: 10.0.0.2:7420

health:
  command: [/etc/conclave/redis-hook]
  interval: 1s
  timeout: 2s
  unhealthy: 3                   # checks in a row that fail
  reportsRole: true              # it prints "active" or "standby"

hooks:
  becomeActive:
    command: [/etc/conclave/redis-hook]
    timeout: 5s
  becomeStandby:
    command: [/etc/conclave/redis-hook]
    timeout: 5s
  follow:
    command: [/etc/conclave/redis-hook]
    timeout: 5s

fencing:                         # until one has worked
  - graceful: {timeout: 3s}
  - ssh:                         # the controller too: its hook may be about to make Redis active
      to: root@${CONCLAVE_TARGET_HOST}
      command: /etc/conclave/redis-fence
      timeout: 15s

election:
  cooldown: 10s                  # after a start that failed
  failBack: never                # or a time for which the preferred node has to be well
