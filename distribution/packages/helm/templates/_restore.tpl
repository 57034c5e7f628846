{{/* The flags that bootstrap the cluster from restore.from. The members decide whether a cluster is bootstrapped, so the value may stay set. */}}
{{- define "tenon.restoreFlags" -}}
{{- $restore := .Values.restore | default dict -}}
{{- if $restore.from -}}
{{- $source := $restore.from -}}
{{- if not (or (contains "://" $source) (hasPrefix "/" $source)) -}}
{{- if not $restore.volume -}}
{{- fail "restore.from must be a URL, an absolute path in the pods, or a path in restore.volume" -}}
{{- end -}}
{{- $source = printf "/etc/tenon/restore/%s" $source -}}
{{- end -}}
{{- $options := $restore.options | default list -}}
{{- with $restore.time }}{{ $options = append $options (printf "--at=%s" .) }}{{ end -}}
{{- if and .Values.backup.keySecret (not (contains "--key-file=" (join "," $options))) -}}
{{- $options = append $options "--key-file=/etc/tenon/backup-key/key" -}}
{{- end -}}
- {{ printf "--tenon-found-from=%s" $source | quote }}
{{- with $options }}
- {{ printf "--tenon-found-options=%s" (join "," .) | quote }}
{{- end }}
{{- end -}}
{{- end -}}

{{/* restore.volume as YAML; empty without restore.from, so that clearing that one value frees the pods from the volume. */}}
{{- define "tenon.restoreVolume" -}}
{{- if and (.Values.restore).from (.Values.restore).volume }}{{ toYaml .Values.restore.volume }}{{ end -}}
{{- end -}}
