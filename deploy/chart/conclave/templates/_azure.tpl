{{/*
Each takes the values of backup or of restore, and returns the items of a list. With
--reuse-values, an earlier release has no value "azure".
*/}}
{{- define "conclave.azureVolumes" -}}
{{- with (.azure).sasSecret -}}
- name: azure-sas
  secret: {secretName: {{ quote . }}, optional: true}
{{- end }}
{{- end }}

{{- define "conclave.azureMounts" -}}
{{- if (.azure).sasSecret -}}
- {name: azure-sas, mountPath: /azure, readOnly: true}
{{- end }}
{{- end }}

{{- define "conclave.azureArguments" -}}
{{- if (.azure).sasSecret }}
- --azure-sas-file=/azure/sas
{{- end }}
{{- with (.azure).endpoint }}
- {{ print "--azure-endpoint=" . | quote }}
{{- end }}
{{- end }}

{{/* The label for Azure's webhook. Takes a list of the root context and a component. */}}
{{- define "conclave.azureLabels" -}}
{{- $values := (first .).Values }}
{{- $users := dict "backup" $values.backup "verify" $values.backup }}
{{- if ($values.restore).from }}
{{- $_ := set $users "server" $values.restore }}
{{- end }}
{{- $azure := (get $users (last .) | default dict).azure | default dict }}
{{- if and $azure.workloadIdentity (or $azure.sasSecret (not $values.serviceAccountName)) }}
{{- fail "azure.workloadIdentity needs serviceAccountName, and excludes azure.sasSecret" }}
{{- end }}
{{- if $azure.workloadIdentity }}
azure.workload.identity/use: "true"
{{- end }}
{{- end }}
