{{- /* Without TLS or SASL it needs no login, so it listens on loopback, where "kubectl port-forward" reaches it. */}}
{{- if (.Values.console).enabled }}
{{- $console := .Values.console }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "conclave.name" $ }}-console
  {{- include "conclave.metadata" (list $ "console") | nindent 2 }}
spec:
  replicas: {{ min 1 (int .Values.replicaCount) }}
  selector:
    matchLabels: {{- include "conclave.selector" (list $ "console") | nindent 6 }}
  template:
    metadata: {{- include "conclave.podMetadata" (list $ "console") | nindent 6 }}
    spec:
      {{- include "conclave.pod" . | nindent 6 }}
      containers:
        - name: console
          {{- include "conclave.container" . | nindent 10 }}
          args:
            - conclave
            - console
            - $(CONCLAVE_SERVER)
            {{- if .Values.etcd.enabled }}
            - --etcd={{ include "conclave.usesTls" . | empty | ternary "http" "https" }}://{{ include "conclave.name" $ }}-0.{{ include "conclave.domain" . }}:2379
            {{- end }}
            {{- if $console.readOnly }}
            - --read-only
            {{- end }}
            {{- with $console.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          envFrom:
            - configMapRef:
                name: {{ include "conclave.name" $ }}-members
          env:
            # Restarts the console with the new list of servers.
            - name: CONCLAVE_REPLICAS
              value: {{ quote .Values.replicaCount }}
            - name: CONCLAVE_LOG_FORMAT
              value: {{ .Values.log.format }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http-console, containerPort: 2180}
          resources: {{- $console.resources | default .Values.backup.resources | toYaml | nindent 12 }}
{{- end }}
