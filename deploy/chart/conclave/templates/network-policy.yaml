{{- if .Values.networkPolicy.enabled }}
{{- /* Argo CD renders an upgrade as an install, so a default could cut clients off silently. */}}
{{- $clients := .Values.networkPolicy.clients }}
{{- if not $clients }}
{{- fail `choose which pods may reach the client ports, by one of these values:
  --set networkPolicy.clients=namespace    the pods of this namespace
  --set-json 'networkPolicy.clients=[{"podSelector":{"matchLabels":{"app":"kafka"}}}]'    a list of NetworkPolicy peers
  --set networkPolicy.clients=all          every namespace, and clients outside the cluster` }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "conclave.name" $ }}
  {{- include "conclave.metadata" (list $ "server") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "conclave.selector" (list $ "server") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Members, jobs and the backup reach all ports.
    - from:
        - podSelector:
            matchLabels: {{- omit (include "conclave.selector" (list $ "") | fromYaml) "app.kubernetes.io/component" | toYaml | nindent 14 }}
    - ports: [{port: 2181}, {port: 2281}, {port: 2379}]
      {{- if not (kindIs "string" $clients) }}
      from: {{- toYaml $clients | nindent 8 }}
      {{- else if eq $clients "namespace" }}
      from: [{podSelector: {}}]
      {{- end }}
    - ports: [{port: 7000}]
      {{- with .Values.networkPolicy.metrics }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
