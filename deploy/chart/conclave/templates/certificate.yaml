{{- if and (.Values.secure).enabled .Values.tls.enabled }}
{{- fail "secure.enabled has its own certificates: remove tls.enabled and its secret or issuer, and use secure.companyCa for yours" }}
{{- end }}
{{- if and (.Values.secure).existingSecret (not .Values.secure.enabled) }}
{{- fail "secure.existingSecret needs secure.enabled" }}
{{- end }}
{{- with (.Values.secure).companyCa }}
{{- if and (or .existingSecret .members .administrator .clients) (or (not .existingSecret) (not $.Values.secure.enabled) $.Values.secure.existingSecret) }}
{{- fail "secure.companyCa needs secure.enabled, and its own existingSecret in place of secure.existingSecret" }}
{{- end }}
{{- end }}
{{- if and (include "conclave.caSource" (list .Values.tls.caBundle false)) (not .Values.tls.enabled) (not (include "conclave.companySecret" .)) }}
{{- fail "tls.caBundle needs tls.enabled or secure.companyCa" }}
{{- end }}
{{- $sources := list .Values.tls.existingSecret .Values.tls.certManager.issuerRef | compact | len }}
{{- if ne $sources (ternary 1 0 .Values.tls.enabled) }}
{{- fail "TLS needs tls.enabled, and either tls.existingSecret or tls.certManager.issuerRef" }}
{{- end }}
{{- if .Values.tls.certManager.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "conclave.name" $ }}
  {{- include "conclave.metadata" (list $ "server") | nindent 2 }}
spec:
  secretName: {{ include "conclave.tlsSecret" . }}
  issuerRef: {{- toYaml .Values.tls.certManager.issuerRef | nindent 4 }}
  commonName: {{ include "conclave.name" $ }}
  usages: [digital signature, server auth, client auth]
  privateKey:
    algorithm: ECDSA
    encoding: PKCS8
    rotationPolicy: Always
  dnsNames:
    {{- include "conclave.dnsNames" . | nindent 4 }}
    {{- with .Values.tls.certManager.extraDnsNames }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
