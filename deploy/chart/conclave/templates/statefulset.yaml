{{- /* With --reuse-values, an earlier release has no such value. */}}
{{- $restore := .Values.restore | default dict }}
{{- if and (hasPrefix "/" ($restore.from | default "")) (not $restore.existingClaim) }}
{{- fail "a path as restore.from needs restore.existingClaim" }}
{{- end }}
{{- $restore = empty $restore.from | ternary dict $restore }}
{{- $hasClaims := ne (toString .Values.persistence.enabled) "false" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "conclave.name" $ }}
  {{- include "conclave.metadata" (list $ "server") | nindent 2 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ include "conclave.name" $ }}-headless
  # No pod is ready without a quorum, so an ordered start would never end.
  podManagementPolicy: Parallel
  # Lets the clients of a restarted member settle before the next one stops.
  minReadySeconds: 5
  {{- with .Values.updateStrategy }}
  updateStrategy: {{ toJson . }}
  {{- end }}
  selector:
    matchLabels: {{- include "conclave.selector" (list $ "server") | nindent 6 }}
  template:
    metadata: {{- include "conclave.podMetadata" (list $ "server") | nindent 6 }}
    spec:
      {{- include "conclave.pod" . | nindent 6 }}
        {{- if not $hasClaims }}
        - name: data
          emptyDir: {}
        {{- end }}
        {{- with $restore.existingClaim }}
        - name: restore
          persistentVolumeClaim: {claimName: {{ quote . }}, readOnly: true}
        {{- end }}
        {{- with $restore.keySecret }}
        - name: restore-key
          secret: {secretName: {{ quote . }}, optional: true}
        {{- end }}
        {{- include "conclave.azureVolumes" $restore | nindent 8 }}
        {{- include "conclave.storeCaVolumes" $restore | nindent 8 }}
      {{- with .Values.initContainers }}
      initContainers: {{- toYaml . | nindent 8 }}
      {{- end }}
      terminationGracePeriodSeconds: 30
      affinity:
        nodeAffinity: {{ toJson .Values.nodeAffinity }}
        {{- $servers := dict "matchLabels" (include "conclave.selector" (list $ "server") | fromYaml) }}
        {{- $sameNode := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $servers }}
        {{- if eq .Values.spread.nodes "required" }}
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: {{- list $sameNode | toYaml | nindent 12 }}
        {{- else if eq .Values.spread.nodes "preferred" }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{- toYaml $sameNode | nindent 16 }}
        {{- end }}
      {{- if ne .Values.spread.zones "none" }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: {{ eq .Values.spread.zones "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector: {{- toYaml $servers | nindent 12 }}
      {{- end }}
      containers:
        - name: conclave
          {{- include "conclave.container" . | nindent 10 }}
            - {name: data, mountPath: /data}
            {{- if $restore.existingClaim }}
            - {name: restore, mountPath: /backup, readOnly: true}
            {{- end }}
            {{- if $restore.keySecret }}
            - {name: restore-key, mountPath: /key, readOnly: true}
            {{- end }}
            {{- include "conclave.azureMounts" $restore | nindent 12 }}
            {{- include "conclave.storeCaMounts" $restore | nindent 12 }}
          envFrom:
            - configMapRef:
                name: {{ include "conclave.name" $ }}-members
            {{- with $restore.credentialsSecret }}
            - secretRef: {name: {{ quote . }}, optional: true}
            {{- end }}
          env:
            {{- include "conclave.settingsEnv" . | nindent 12 }}
            {{- with $restore.from }}
            {{- $arguments := concat (list .) (include "conclave.azureArguments" $restore | fromYamlArray) ($restore.extraArgs | default list) }}
            {{- with $restore.to }}
            {{- $arguments = print "--to=" . | append $arguments }}
            {{- end }}
            {{- if $restore.keySecret }}
            {{- $arguments = append $arguments "--key-file=/key/key" }}
            {{- end }}
            - name: CONCLAVE_RESTORE
              value: {{ join "\n" $arguments | quote }}
            {{- include "conclave.storeCaEnv" $restore | nindent 12 }}
            {{- end }}
            - name: CONCLAVE_DOMAIN
              value: {{ include "conclave.domain" . }}
            - name: CONCLAVE_LOG_LEVEL
              value: {{ .Values.log.level }}
            - name: CONCLAVE_LOG_FORMAT
              value: {{ .Values.log.format }}
            - name: SERVER_JVMFLAGS
              value: {{ quote .Values.jvmFlags }}
            {{- include "conclave.env" . | nindent 12 }}
          ports:
            {{- range $name, $port := include "conclave.clientPorts" . | fromYaml }}
            - {name: {{ $name }}, containerPort: {{ $port }}}
            {{- end }}
            {{- if .Values.etcd.enabled }}
            - {name: tcp-etcd, containerPort: 2379}
            {{- end }}
            - {name: tcp-quorum, containerPort: 2888}
            - {name: tcp-election, containerPort: 3888}
            - {name: http-metrics, containerPort: 7000}
            - {name: http-admin, containerPort: 8080}
          # Serves until the nodes have taken this pod out of the services. Otherwise its clients
          # may reconnect to its address, which no longer answers, and wait for their timeouts.
          lifecycle:
            preStop:
              exec: {command: [sleep, "3"]}
          startupProbe:
            httpGet: {path: /live, port: http-admin}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: {{ div .Values.probes.startupSeconds 2 }}
          livenessProbe:
            httpGet: {path: /live, port: http-admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 12
          readinessProbe:
            httpGet: {path: /ready, port: http-admin}
            periodSeconds: 3
            timeoutSeconds: 5
            failureThreshold: 3
          resources: {{- toYaml .Values.resources | nindent 12 }}
          {{- if semverCompare ">=1.33.0-0" .Capabilities.KubeVersion.Version }}
          # The heap is sized at the start.
          resizePolicy: [{resourceName: memory, restartPolicy: RestartContainer}]
          {{- end }}
        {{- with .Values.sidecars }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- if $hasClaims }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
  {{- end }}
