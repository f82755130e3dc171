{{- if .Values.podDisruptionBudget.enabled }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "conclave.name" $ }}
  {{- include "conclave.metadata" (list $ "server") | nindent 2 }}
spec:
  maxUnavailable: 1
  {{- with .Values.podDisruptionBudget.unhealthyPodEvictionPolicy }}
  unhealthyPodEvictionPolicy: {{ . }}
  {{- end }}
  selector:
    matchLabels: {{- include "conclave.selector" (list $ "server") | nindent 6 }}
{{- end }}
