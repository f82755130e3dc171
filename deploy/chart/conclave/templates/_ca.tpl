{{/*
The source of a projected volume that has a PEM file of CAs as ca.crt; nothing if the value names
none. Takes a list of that value, which may be missing, and whether the source is optional.
*/}}
{{- define "conclave.caSource" -}}
{{- $ca := first . | default dict }}
{{- if and $ca.configMap $ca.secret }}
{{- fail "tls.caBundle and storeCa take a configMap or a secret, not both" }}
{{- end }}
{{- with $ca.configMap | default $ca.secret }}
{{- $items := dict "key" ($ca.key | default "ca.crt") "path" "ca.crt" | list }}
{{- dict "name" . "items" $items "optional" (last $) | dict (empty $ca.secret | ternary "configMap" "secret") | toJson }}
{{- end }}
{{- end }}

{{/* The next three take the values of backup or of restore, and return the items of a list. */}}
{{- define "conclave.storeCaVolumes" -}}
{{- /* A member with data must start after the source of its restore is deleted. */}}
{{- with include "conclave.caSource" (list .storeCa (hasKey . "from")) -}}
- name: store-ca
  projected: {sources: [{{ . }}]}
{{- end }}
{{- end }}

{{- define "conclave.storeCaMounts" -}}
{{- if include "conclave.storeCaVolumes" . -}}
- {name: store-ca, mountPath: /store-ca, readOnly: true}
{{- end }}
{{- end }}

{{- define "conclave.storeCaEnv" -}}
{{- if include "conclave.storeCaVolumes" . -}}
- {name: CONCLAVE_STORE_CA_FILE, value: /store-ca/ca.crt}
{{- end }}
{{- end }}
