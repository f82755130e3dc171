# Every option, for tests, except "secure", which excludes tls.enabled, and those for Azure.
replicaCount: 5
image: {repository: registry.example.com/conclave, tag: "1", pullPolicy: Always}
imagePullSecrets: [{name: registry}]
config: {maxTreeBytes: 300000000, jute.maxbuffer: 4000000, enforceQuota: true, digest.enabled: false}
jvmFlags: -Xss512k
log: {level: WARN, format: json}
superUser: {existingSecret: super}
persistence: {storageClass: fast}
service: {type: LoadBalancer, annotations: {example.com/internal: "true"}}
etcd:
  service: {type: NodePort, annotations: {example.com/internal: "true"}}
tls:
  enabled: true
  allowPlaintext: true
  caBundle: {configMap: company, key: bundle.pem}
  certManager:
    issuerRef: {name: ca, kind: ClusterIssuer}
    extraDnsNames: [zk.example.com]
networkPolicy:
  clients: [{podSelector: {matchLabels: {app: kafka}}}]
  metrics: [{namespaceSelector: {matchLabels: {team: monitoring}}}]
spread: {nodes: preferred, zones: required}
metrics:
  serviceMonitor: {enabled: true, labels: {release: prometheus}}
  rules: {enabled: true, labels: {release: prometheus}}
backup:
  enabled: true
  storeCa: {secret: minio}
  repository: s3://backups/conclave
  existingClaim: backups
  credentialsSecret: s3
  keySecret: backup-key
  extraArgs: [--s3-region=eu-west-1]
restore:
  from: s3://backups/conclave
  to: 10m ago
  storeCa: {configMap: stores, key: root.pem}
  existingClaim: backups
  credentialsSecret: s3
  keySecret: backup-key
  extraArgs: [--s3-region=eu-west-1]
recover: conclave-1:5d1c0f7a93b2e847
console: {enabled: true, readOnly: true, extraArgs: [--admin=8080]}
serviceAccountName: default
priorityClassName: system-cluster-critical
nodeSelector: {kubernetes.io/os: linux}
tolerations: [{key: dedicated, operator: Exists}]
podAnnotations: {example.com/owner: platform}
podLabels: {team: platform}
extraEnv: [{name: TZ, value: UTC}]
extraVolumes: [{name: jaas, secret: {secretName: jaas}}]
extraVolumeMounts: [{name: jaas, mountPath: /jaas}]
nodeAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: In, values: [ssd]}]}]
global: {imageRegistry: mirror.example.com, imagePullSecrets: [mirror]}
commonLabels: {team: storage, cost-centre: "7"}
podDisruptionBudget: {unhealthyPodEvictionPolicy: AlwaysAllow}
updateStrategy: {type: OnDelete}
initContainers:
  - name: prepare
    image: registry.example.com/busybox
    volumeMounts: [{name: data, mountPath: /data}]
    securityContext: &restricted {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
sidecars: [{name: agent, image: registry.example.com/agent, securityContext: *restricted}]
