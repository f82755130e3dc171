# docs/operate/kubernetes.md explains the chart.

# Voters: 1, 3, 5, 7 or 9. Change it with "helm upgrade", never with "kubectl scale".
# 0 stops all pods and keeps the members; return to the same number.
replicaCount: 3

image:
  # Build deploy/image, and push it to your registry.
  repository: conclave
  # Default: the chart's appVersion. May end in @sha256:DIGEST.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

global:
  # Precedes an image.repository that names no registry.
  imageRegistry: ""
  imagePullSecrets: []

# Set the names only for a new release: the volumes are bound to them.
nameOverride: ""
fullnameOverride: ""
commonLabels: {}
clusterDomain: cluster.local

# Settings of docs/reference/configuration.md, except members, ports and folders.
config:
  tickTime: 2000
  initLimit: 10
  syncLimit: 5
  autopurge.purgeInterval: 1
  # Bounds the logs between two snapshots, so that they fit the volume.
  snapSizeLimitInKb: 524288
  # secure.enabled removes conf from this default.
  4lw.commands.whitelist: srvr,mntr,ruok,conf,isro

jvmFlags: ""
log:
  level: INFO
  format: text

# The user "super" changes the members.
superUser:
  # A secret with the key "password". Without one, Helm generates a password and keeps it.
  # Required for tools that use "helm template", such as Argo CD.
  existingSecret: ""

# Heap and network buffers follow the memory limit. A CPU limit would delay heartbeats.
resources:
  requests:
    cpu: 250m
    memory: 1Gi
  limits:
    memory: 1Gi

persistence:
  # false is for tests: a pod that is deleted loses its data.
  enabled: true
  size: 10Gi
  storageClass: ""

service:
  type: ClusterIP
  annotations: {}

etcd:
  enabled: true
  service:
    type: ClusterIP
    annotations: {}

# What "conclave init" sets up: two CAs, TLS, all protect.* settings and the audit log.
secure:
  enabled: false
  # A secret with member.pem, client.pem, members-ca.pem and clients-ca.pem. Without one, Helm
  # generates the CAs and keeps them. Required for tools that use "helm template".
  existingSecret: ""
  # Further names in the members' certificate, such as that of a load balancer.
  extraDnsNames: []
  # Certificates of your company's CA, in place of the chart's own CAs.
  companyCa:
    # The members' secret, with tls.key, tls.crt and ca.crt, as cert-manager writes it.
    existingSecret: ""
    # Where certificates have the names below: cn, dns or uri.
    identity: cn
    # Required: the name in that secret's certificate, and those of backups outside the chart.
    members: []
    # Required: the name that controls all data.
    administrator: ""
    # The applications. Certificates with other names are refused.
    clients: []

# TLS alone, with your own CA. The last three values also apply to secure.enabled.
tls:
  enabled: false
  # A secret with tls.key, tls.crt and ca.crt; or let cert-manager create it.
  existingSecret: ""
  certManager:
    # For example {name: my-ca, kind: ClusterIssuer}. Without caBundle, it must supply ca.crt.
    issuerRef: {}
    extraDnsNames: []
  # A PEM file of CAs that replaces the secret's ca.crt, also for secure.companyCa: the name of a
  # config map or a secret, as trust-manager writes it, and its entry. Each CA in it can issue a
  # member's name.
  caBundle: {configMap: "", secret: "", key: ca.crt}
  # Whether clients need a certificate: none, want or need.
  clientAuth: need
  # Keeps port 2181 open beside 2281.
  allowPlaintext: false
  # Between members. Upgrade a running ensemble to accept, then to prefer, then to require.
  quorum: require

networkPolicy:
  enabled: true
  # Required: the pods that may reach the client ports. "namespace" for this namespace, a list of
  # NetworkPolicy peers, or "all", which includes clients outside the cluster.
  clients: []
  # The peers that may read the metrics. Empty: all.
  metrics: []

podDisruptionBudget:
  enabled: true
  # IfHealthyBudget or AlwaysAllow. Default: that of Kubernetes.
  unhealthyPodEvictionPolicy: ""

# required, preferred or none. For a test cluster with one node, set nodes to preferred.
spread:
  nodes: required
  zones: preferred

probes:
  # The time for loading the data.
  startupSeconds: 600

metrics:
  serviceMonitor:
    enabled: false
    interval: 30s
    labels: {}
  rules:
    enabled: false
    labels: {}

# The jobs that check the settings, and add and remove members.
membership:
  timeoutSeconds: 240
  resources:
    requests:
      cpu: 100m
      memory: 128Mi
    limits:
      memory: 256Mi

# Runs "conclave backup follow".
backup:
  enabled: false
  # s3://BUCKET/PREFIX, azure://ACCOUNT/CONTAINER/PREFIX, or a folder below /backup, where
  # existingClaim is mounted.
  repository: ""
  existingClaim: ""
  keep: 7d
  # A secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  credentialsSecret: ""
  azure:
    # A secret whose entry "sas" has a SAS token. A new token needs no restart.
    sasSecret: ""
    # Instead, use the identity of serviceAccountName.
    workloadIdentity: false
    # The storage account's URL, outside Azure's public cloud.
    endpoint: ""
  # A PEM file with the store's private CA: the name of a config map or a secret, and its entry.
  storeCa: {configMap: "", secret: "", key: ca.crt}
  # A secret whose entry "key" encrypts the repository.
  keySecret: ""
  extraArgs: []
  resources:
    requests:
      cpu: 100m
      memory: 256Mi
    limits:
      memory: 512Mi

# If no pod has data, pod 0 restores this backup instead of founding an empty ensemble.
restore:
  # s3://BUCKET/PREFIX, azure://ACCOUNT/CONTAINER/PREFIX, or a repository or snapshot below /backup,
  # where existingClaim is mounted.
  from: ""
  # A point in time, as for "conclave restore --to". Default: latest.
  to: ""
  # All servers mount it, so it needs ReadOnlyMany or ReadWriteMany.
  existingClaim: ""
  # As for the backup.
  credentialsSecret: ""
  azure:
    sasSecret: ""
    workloadIdentity: false
    endpoint: ""
  storeCa: {configMap: "", secret: "", key: ca.crt}
  keySecret: ""
  extraArgs: []

# After the loss of a majority: POD:ENSEMBLE-ID, as the pods' logs print it. That pod's data
# becomes a new ensemble. The value does nothing for another id.
recover: ""

# Runs "conclave console", for "kubectl port-forward".
console:
  enabled: false
  readOnly: false
  extraArgs: []
  # Default: backup.resources.
  resources: {}

# For all pods. On OpenShift, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
serviceAccountName: ""
priorityClassName: ""
nodeSelector: {}
tolerations: []
podAnnotations: {}
podLabels: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# For the servers.
nodeAffinity: {}
updateStrategy: {}
# They can mount the volume "data".
initContainers: []
sidecars: []
