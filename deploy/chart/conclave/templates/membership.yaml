{{- /* Members are removed before their pods, and added after them. A failed job fails the release. */}}
{{- /* replicaCount=0 stops the pods, and keeps the members. */}}
{{- if int .Values.replicaCount }}
{{- range $action, $hooks := dict "remove" "pre-upgrade,pre-rollback" "add" "post-install,post-upgrade,post-rollback" }}
{{- $job := dict "Values" $.Values "Release" $.Release "Chart" $.Chart "isBeforeUpgrade" (eq $action "remove") }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "conclave.name" $ }}-{{ $action }}-members
  {{- include "conclave.metadata" (list $ "membership") | nindent 2 }}
  annotations:
    helm.sh/hook: {{ $hooks }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # A change must not happen later, when Helm has given up.
  backoffLimit: 0
  activeDeadlineSeconds: {{ add $.Values.membership.timeoutSeconds 30 }}
  template:
    metadata: {{- include "conclave.podMetadata" (list $ "membership") | nindent 6 }}
    spec:
      {{- include "conclave.pod" $job | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: members
          {{- include "conclave.container" $job | nindent 10 }}
          args:
            - bash
            - -c
            - |
              {{- $.Files.Get "members.sh" | trim | nindent 14 }}
            - members.sh
            - {{ $action }}
            - {{ quote $.Values.replicaCount }}
            - {{ include "conclave.name" $ }}
            - {{ int $.Values.membership.timeoutSeconds | quote }}
          envFrom:
            - configMapRef:
                name: {{ include "conclave.name" $ }}-members
                optional: {{ $job.isBeforeUpgrade }}
          env: {{- include "conclave.env" $job | nindent 12 }}
          resources: {{- toYaml $.Values.membership.resources | nindent 12 }}
{{- end }}
{{- end }}
