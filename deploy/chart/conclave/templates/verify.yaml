{{- if .Values.backup.enabled }}
{{- $backup := .Values.backup }}
# The template for "kubectl create job --from". It never runs by itself.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "conclave.name" $ | trunc 45 }}-verify
  {{- include "conclave.metadata" (list $ "verify") | nindent 2 }}
spec:
  suspend: true
  schedule: "@weekly"
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        metadata: {{- include "conclave.podMetadata" (list $ "verify") | nindent 10 }}
        spec:
          restartPolicy: Never
          {{- if and $backup.existingClaim (int .Values.replicaCount) }}
          # The claim may allow only one node.
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels: {{- include "conclave.selector" (list $ "backup") | nindent 22 }}
          {{- end }}
          {{- include "conclave.backupPod" . | nindent 10 }}
              args:
                - bash
                - -c
                # The replay holds all data, so it gets a server's memory, and at least its heap.
                - CLIENT_JVMFLAGS="-XX:MaxRAMPercentage=70 $CLIENT_JVMFLAGS" exec conclave backup verify "$@"
                - verify
                - {{ quote $backup.repository }}
                {{- if $backup.keySecret }}
                - --key-file=/key/key
                {{- end }}
                {{- include "conclave.azureArguments" $backup | nindent 16 }}
                {{- /* The options that describe the repository, with their values. */}}
                {{- $applies := false }}
                {{- range $backup.extraArgs }}
                {{- $applies = hasPrefix "-" . | ternary (regexMatch "^--(s3-|azure-|store-|key-file)" .) $applies }}
                {{- if $applies }}
                - {{ quote . }}
                {{- end }}
                {{- end }}
              {{- with concat (include "conclave.storeCaEnv" $backup | fromYamlArray) (.Values.extraEnv | default list) }}
              env: {{- toYaml . | nindent 16 }}
              {{- end }}
              resources: {{- toYaml .Values.resources | nindent 16 }}
{{- end }}
