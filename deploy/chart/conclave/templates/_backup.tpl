{{/* A pod with access to the repository. It ends in the list envFrom of its only container. */}}
{{- define "conclave.backupPod" -}}
{{- $backup := .Values.backup }}
{{- include "conclave.pod" . }}
  - name: config
    configMap:
      name: {{ include "conclave.name" $ }}-backup
  {{- with $backup.existingClaim }}
  - name: repository
    persistentVolumeClaim:
      claimName: {{ . }}
  {{- end }}
  {{- with $backup.keySecret }}
  - name: key
    secret:
      secretName: {{ . }}
  {{- end }}
  {{- include "conclave.azureVolumes" $backup | nindent 2 }}
  {{- include "conclave.storeCaVolumes" $backup | nindent 2 }}
containers:
  - name: backup
    {{- include "conclave.container" . | nindent 4 }}
      - {name: config, mountPath: /conf, readOnly: true}
      {{- if $backup.existingClaim }}
      - {name: repository, mountPath: /backup}
      {{- end }}
      {{- if $backup.keySecret }}
      - {name: key, mountPath: /key, readOnly: true}
      {{- end }}
      {{- include "conclave.azureMounts" $backup | nindent 6 }}
      {{- include "conclave.storeCaMounts" $backup | nindent 6 }}
    envFrom:
      - configMapRef:
          name: {{ include "conclave.name" $ }}-members
      {{- with $backup.credentialsSecret }}
      - secretRef:
          name: {{ . }}
      {{- end }}
{{- end }}
