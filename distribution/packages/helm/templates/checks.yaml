{{- /* Refuses values that contradict each other, or the Secrets of the running cluster. It renders nothing. */ -}}
{{- if gt (int .Values.members) (int .Values.replicaCount) -}}
{{- fail "members must not be greater than replicaCount" -}}
{{- end -}}
{{- if and .Values.console.enabled (not (and .Values.auth.enabled .Values.tls.client.enabled)) -}}
{{- fail "console.enabled needs auth.enabled and tls.client.enabled" -}}
{{- end -}}
{{- range list "api-json" "metrics" (printf "storage-%s" .Values.storageEngine) -}}
{{- if has (printf "-%s" .) $.Values.extraBundles.names -}}
{{- fail (printf "extraBundles.names cannot leave out %s: the chart needs the bundles for probes, metrics and storageEngine" .) -}}
{{- end -}}
{{- end -}}
{{- $ownAuthority := or .Values.tls.client.existingSecret .Values.tls.certManager.issuerRef -}}
{{- if and .Values.tls.client.requireCertificates (not (and .Values.tls.client.enabled $ownAuthority)) -}}
{{- fail "tls.client.requireCertificates needs tls.client.enabled, and an authority that can sign for your clients: tls.client.existingSecret or tls.certManager.issuerRef" -}}
{{- end -}}
{{- if and .Values.tls.peer.allowedCommonName (not .Values.tls.peer.existingSecret) -}}
{{- fail "tls.peer.allowedCommonName needs tls.peer.existingSecret" -}}
{{- end -}}
{{- with lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-peers" (include "tenon.name" .)) -}}
{{- $authority := include "tenon.peerAuthority" $ -}}
{{- /* The issuer may change while the members take their authorities from a ConfigMap, which can hold both. */ -}}
{{- $sameTrust := and .data.trusted (eq (toString .data.trusted) (toString $.Values.tls.peer.trustedConfigMap)) -}}
{{- if and (ne .data.authority $authority) (not (and $sameTrust (hasPrefix "issuer " .data.authority) (hasPrefix "issuer " $authority))) -}}
{{- fail (printf "the authority of the members cannot change from %q to %q while they run, because they could not reach each other. Rotate it as docs/secrets.md says. Or uninstall the release, which keeps its volumes, and install it again" .data.authority $authority) -}}
{{- end -}}
{{- end -}}
