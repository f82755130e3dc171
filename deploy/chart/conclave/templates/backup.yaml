{{- if .Values.backup.enabled }}
{{- $dialsWithTls := and (include "conclave.usesTls" .) (ne .Values.tls.quorum "accept") }}
{{- if not (or .Values.networkPolicy.enabled $dialsWithTls (hasKey (.Values.config | default dict) "quorum.allowedHosts")) }}
{{- fail "without TLS between members and the network policy, the members refuse the backup: list the pods' address range in config.quorum.allowedHosts" }}
{{- end }}
{{- $backup := .Values.backup }}
{{- if and (hasPrefix "/" $backup.repository) (not $backup.existingClaim) }}
{{- fail "a folder as backup.repository needs backup.existingClaim" }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "conclave.name" $ }}-backup
  {{- include "conclave.metadata" (list $ "backup") | nindent 2 }}
data:
  zoo.cfg: |
    # How to connect to the leader's quorum port.
    {{- range $key, $value := include "conclave.settings" . | fromYaml }}
    {{- if regexMatch "^(sslQuorum|ssl.quorum|quorum.auth|fips-mode)" $key }}
    {{ $key }}={{ $value }}
    {{- end }}
    {{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "conclave.name" $ }}-backup
  {{- include "conclave.metadata" (list $ "backup") | nindent 2 }}
spec:
  replicas: {{ min 1 (int .Values.replicaCount) }}
  # A repository has one writer.
  strategy:
    type: Recreate
  selector:
    matchLabels: {{- include "conclave.selector" (list $ "backup") | nindent 6 }}
  template:
    metadata: {{- include "conclave.podMetadata" (list $ "backup") | nindent 6 }}
    spec:
      {{- include "conclave.backupPod" . | nindent 6 }}
          args:
            - conclave
            - backup
            - follow
            - $(CONCLAVE_SERVER)
            - {{ required "backup.repository is missing" $backup.repository | quote }}
            - --keep={{ $backup.keep }}
            - --config=/conf/zoo.cfg
            - --metrics=0.0.0.0:7000
            {{- if $backup.keySecret }}
            - --key-file=/key/key
            {{- end }}
            {{- include "conclave.azureArguments" $backup | nindent 12 }}
            {{- with $backup.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            # Restarts the backup with the new list of servers.
            - name: CONCLAVE_REPLICAS
              value: {{ quote .Values.replicaCount }}
            - name: CONCLAVE_LOG_FORMAT
              value: {{ .Values.log.format }}
            {{- include "conclave.storeCaEnv" $backup | nindent 12 }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http-metrics, containerPort: 7000}
          resources: {{- toYaml $backup.resources | nindent 12 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "conclave.name" $ }}-backup
  {{- include "conclave.metadata" (list $ "backup") | nindent 2 }}
spec:
  clusterIP: None
  selector: {{- include "conclave.selector" (list $ "backup") | nindent 4 }}
  ports:
    - {name: http-metrics, port: 7000}
{{- end }}
