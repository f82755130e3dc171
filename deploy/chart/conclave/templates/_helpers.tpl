{{- define "conclave.chartName" -}}
{{ .Values.nameOverride | default "conclave" }}
{{- end }}

{{/* Short enough for the suffixes of services, jobs and revisions. */}}
{{- define "conclave.name" -}}
{{- $chart := include "conclave.chartName" . -}}
{{- $name := ternary .Release.Name (printf "%s-%s" .Release.Name $chart) (contains $chart .Release.Name) -}}
{{- default $name .Values.fullnameOverride | replace "." "-" | trunc 48 | trimSuffix "-" -}}
{{- end }}

{{- define "conclave.domain" -}}
{{ include "conclave.name" $ }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* "true" or nothing. With --reuse-values, an earlier release has no value "secure". */}}
{{- define "conclave.usesTls" -}}
{{ if or .Values.tls.enabled (.Values.secure).enabled }}true{{ end }}
{{- end }}

{{- define "conclave.clientPort" -}}
{{ include "conclave.usesTls" . | empty | ternary 2181 2281 }}
{{- end }}

{{- define "conclave.companySecret" -}}
{{ ((.Values.secure).companyCa).existingSecret | default "" }}
{{- end }}

{{- define "conclave.tlsSecret" -}}
{{- if include "conclave.companySecret" . -}}
{{ include "conclave.companySecret" . }}
{{- else if (.Values.secure).enabled -}}
{{ .Values.secure.existingSecret | default (printf "%s-certificates" (include "conclave.name" .)) }}
{{- else -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" (include "conclave.name" .)) }}
{{- end }}
{{- end }}

{{/* The files of that secret, by their purpose. */}}
{{- define "conclave.tlsFiles" -}}
{{- if and (.Values.secure).enabled (not (include "conclave.companySecret" .)) }}
member: /tls/member.pem
client: /tls/client.pem
membersTrust: /tls/members-ca.pem
clientsTrust: /tls/clients-ca.pem
{{- else }}
member: /tls/tls.key
client: /tls/tls.key
membersTrust: /tls/ca.crt
clientsTrust: /tls/ca.crt
{{- end }}
{{- end }}

{{/* The names of the pods and the services, as a list. */}}
{{- define "conclave.dnsNames" -}}
- "*.{{ include "conclave.domain" . }}"
{{- range list "" "-etcd" }}
{{- $service := print (include "conclave.name" $) . }}
- {{ $service }}
- {{ $service }}.{{ $.Release.Namespace }}
- {{ $service }}.{{ $.Release.Namespace }}.svc
- {{ $service }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
{{- end }}
{{- end }}

{{- define "conclave.superSecret" -}}
{{ .Values.superUser.existingSecret | default (printf "%s-super" (include "conclave.name" .)) }}
{{- end }}

{{/* The ports for ZooKeeper's clients, by name. */}}
{{- define "conclave.clientPorts" -}}
{{- if or (not (include "conclave.usesTls" .)) .Values.tls.allowPlaintext }}
tcp-client: 2181
{{- end }}
{{- if include "conclave.usesTls" . }}
tls-client: 2281
{{- end }}
{{- end }}

{{/* The next three take a list of the root context and a component. */}}
{{- define "conclave.selector" -}}
app.kubernetes.io/name: {{ include "conclave.chartName" (first .) }}
app.kubernetes.io/instance: {{ include "conclave.name" (first .) }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "conclave.metadata" -}}
namespace: {{ (first .).Release.Namespace | quote }}
labels:
  {{- include "conclave.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ (first .).Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ (first .).Release.Service }}
  {{- with include "conclave.commonLabels" (first .) | fromYaml }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* The chart's own labels take precedence, because selectors depend on them. */}}
{{- define "conclave.commonLabels" -}}
{{ omit (.Values.commonLabels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" "app.kubernetes.io/version" "app.kubernetes.io/managed-by" | toYaml }}
{{- end }}

{{/* The checksum leaves out replicaCount, so that scaling restarts no pod. */}}
{{- define "conclave.podMetadata" -}}
labels:
  {{- include "conclave.selector" . | nindent 2 }}
  {{- with include "conclave.commonLabels" (first .) | fromYaml | merge (include "conclave.azureLabels" . | fromYaml) (first .).Values.podLabels }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
annotations:
  checksum/settings: {{ include "conclave.settings" (first .) | sha256sum | quote }}
  {{- with (first .).Values.podAnnotations }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* What all pods have. It ends in the list of volumes, which the caller may continue. */}}
{{- define "conclave.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- $pullSecrets := .Values.imagePullSecrets }}
{{- range (.Values.global).imagePullSecrets }}
{{- $pullSecrets = kindIs "string" . | ternary (dict "name" .) . | append $pullSecrets }}
{{- end }}
{{- with $pullSecrets }}
imagePullSecrets: {{ uniq . | toJson }}
{{- end }}
{{- range $key := list "serviceAccountName" "priorityClassName" "nodeSelector" "tolerations" }}
{{- with get $.Values $key }}
{{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
volumes:
  - name: tmp
    emptyDir: {}
  {{- if include "conclave.usesTls" . }}
  {{- /* The job before an upgrade may precede the secret. */}}
  {{- $isOptional := .isBeforeUpgrade | default false }}
  - name: tls
    {{- with include "conclave.caSource" (list .Values.tls.caBundle $isOptional) }}
    # The bundle has the path of the secret's ca.crt, because pods of two revisions share settings.
    projected:
      sources:
        - secret:
            name: {{ include "conclave.tlsSecret" $ }}
            items: [{key: tls.key, path: tls.key}, {key: tls.crt, path: tls.crt}]
            optional: {{ $isOptional }}
        - {{ . }}
    {{- else }}
    secret:
      secretName: {{ include "conclave.tlsSecret" . }}
      optional: {{ $isOptional }}
    {{- end }}
  {{- end }}
  {{- with .Values.extraVolumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* What all containers have. It ends in the list of mounts, which the caller may continue. */}}
{{- define "conclave.container" -}}
{{- $repository := .Values.image.repository }}
{{- if and (.Values.global).imageRegistry (not (regexMatch "^(localhost|[^/]*[.:][^/]*)/" $repository)) }}
{{- $repository = printf "%s/%s" (trimSuffix "/" .Values.global.imageRegistry) $repository }}
{{- end -}}
image: "{{ $repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
volumeMounts:
  - {name: tmp, mountPath: /tmp}
  {{- if include "conclave.usesTls" . }}
  - {name: tls, mountPath: /tls, readOnly: true}
  {{- end }}
  {{- with .Values.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{- define "conclave.env" -}}
- name: CONCLAVE_SUPER_PASSWORD
  valueFrom:
    secretKeyRef:
      name: {{ include "conclave.superSecret" . }}
      key: password
      optional: {{ .isBeforeUpgrade | default false }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}
