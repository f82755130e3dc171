{{/* The settings that follow from the values, by their names in zoo.cfg. */}}
{{- define "conclave.ownSettings" -}}
dataDir: /data
dataLogDir: /data
quorumListenOnAllIPs: true
metricsProvider.className: org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
{{- if or (not (include "conclave.usesTls" .)) .Values.tls.allowPlaintext }}
clientPort: 2181
{{- end }}
{{- if and .Values.networkPolicy.enabled (not (hasKey (.Values.config | default dict) "quorum.allowedHosts")) }}
quorum.allowedHosts: "*"
{{- end }}
{{- if .Values.etcd.enabled }}
etcdClientPort: 2379
etcdClientPortAddress: 0.0.0.0
sslEtcd: {{ include "conclave.usesTls" . | default false }}
{{- end }}
{{- if include "conclave.usesTls" . }}
{{- $files := include "conclave.tlsFiles" . | fromYaml }}
secureClientPort: 2281
client.certReload: true
ssl.clientAuth: {{ .Values.tls.clientAuth }}
ssl.keyStore.location: {{ $files.member }}
ssl.trustStore.location: {{ $files.clientsTrust }}
sslQuorum: {{ ne .Values.tls.quorum "accept" }}
portUnification: {{ ne .Values.tls.quorum "require" }}
sslQuorumReloadCertFiles: true
ssl.quorum.keyStore.location: {{ $files.member }}
ssl.quorum.trustStore.location: {{ $files.membersTrust }}
{{- end }}
{{- if (.Values.secure).enabled }}
{{- if include "conclave.companySecret" . }}
{{- include "conclave.companySettings" .Values.secure.companyCa }}
{{- else }}
X509AuthenticationProvider.superUser: CN=admin
{{- end }}
protect.root: true
protect.subtrees: true
protect.snapshots: true
protect.commands: true
protect.keys: true
protect.sessions: true
audit.enable: true
{{- end }}
{{- end }}

{{/* Takes secure.companyCa. Other systems share that CA, so no name has a default. */}}
{{- define "conclave.companySettings" }}
{{- if not (and .members .administrator) }}
{{- fail "secure.companyCa needs the names of its members and its administrator" }}
{{- end }}
{{- $clients := prepend (.clients | default list) .administrator }}
{{- range concat .members $clients }}
{{- if or (not .) (regexMatch `[,=+<>#;"\\]|^(cn|dns|uri):|^\s|\s$` .) }}
{{- fail (printf "secure.companyCa: write %q as one name, without CN= or cn: in front" .) }}
{{- end }}
{{- end }}
{{- range .members }}
{{- if or (has . $clients) (eq . "root") }}
{{- fail (printf "secure.companyCa: the members need a name of their own, and not %s" .) }}
{{- end }}
{{- end }}
{{- if has "root" (.clients | default list) }}
{{- fail "secure.companyCa: a client named root would control all keys of etcd" }}
{{- end }}
{{- $kind := .identity | default "cn" }}
X509AuthenticationProvider.identity: {{ $kind }}
X509AuthenticationProvider.superUser: {{ print "CN=" .administrator | quote }}
ssl.quorum.allowedNames: {{ print $kind ":" (join (print "," $kind ":") .members) | quote }}
ssl.allowedNames: {{ print $kind ":" (join (print "," $kind ":") $clients) | quote }}
{{- end }}

{{/* All settings, with strings as values. */}}
{{- define "conclave.settings" -}}
{{- $own := include "conclave.ownSettings" . | fromYaml }}
{{- $fixed := list "(server|group|weight)[.].*" "peerType" "dynamicConfigFile" "(reconfig|standalone)Enabled" "db.autocreate" "leaderServes" "(secure|etcd)?ClientPort(Address)?" "admin.(enableServer|serverPort|serverAddress|forceHttps)" "metricsProvider.http.*" "DigestAuthenticationProvider.(superDigest|enabled)" | concat (keys $own) | join "|" }}
{{- range $key, $_ := .Values.config }}
{{- if regexMatch (printf "(?i)^(%s)$" $fixed) $key }}
{{- fail (printf "config.%s can't be set, because the chart depends on it" $key) }}
{{- end }}
{{- end }}
{{- if and (.Values.secure).enabled (eq (get .Values.config "4lw.commands.whitelist") "srvr,mntr,ruok,conf,isro") }}
{{- $_ := set $own "4lw.commands.whitelist" "srvr,mntr,ruok,isro" }}
{{- end }}
{{- range $key, $value := merge $own .Values.config }}
{{- /* toString would print a large number with an exponent. */}}
{{ $key }}: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
{{- end }}
{{- end }}

{{/*
The settings as a container's variables. They are part of the pod, so a container that restarts keeps
them. extraEnv takes precedence, and Kubernetes would expand $(NAME) in a value.
*/}}
{{- define "conclave.settingsEnv" -}}
{{- $variables := dict }}
{{- range $key, $value := include "conclave.settings" . | fromYaml }}
{{- $name := regexReplaceAll "([a-z])([A-Z])" $key "${1}_${2}" | upper | replace "." "_" | replace "-" "_" }}
{{- $_ := set $variables (print "CONCLAVE_" $name) $value }}
{{- end }}
{{- range .Values.extraEnv }}
{{- $_ := unset $variables .name }}
{{- end }}
{{- $list := list }}
{{- range $name, $value := $variables }}
{{- $list = dict "name" $name "value" (replace "$" "$$" $value) | append $list }}
{{- end }}
{{- toYaml $list }}
{{- end }}
