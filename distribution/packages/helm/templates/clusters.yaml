{{- /* Refuses two aliases of the chart that give their clusters the same name. All subcharts share the map .Release. It renders nothing. */ -}}
{{- $name := include "tenon.name" . -}}
{{- $clusters := .Release.tenonClusters | default dict -}}
{{- if hasKey $clusters $name -}}
{{- fail (printf "the subcharts %s and %s both make a cluster named %s. Give the new one a fullnameOverride" (get $clusters $name) .Chart.Name $name) -}}
{{- end -}}
{{- $_ := set .Release "tenonClusters" (set $clusters $name .Chart.Name) -}}
