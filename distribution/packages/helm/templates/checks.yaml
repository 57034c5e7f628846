{{- /* Refuses values that contradict each other, and upgrades that would stop the running cluster. It renders nothing. */ -}}
{{- $pods := int .Values.replicaCount -}}
{{- if gt (int .Values.members) $pods -}}
{{- fail "members must not be greater than replicaCount" -}}
{{- end -}}
{{- if and .Values.console.enabled (not (and .Values.auth.enabled .Values.tls.client.enabled)) -}}
{{- fail "console.enabled needs auth.enabled and tls.client.enabled" -}}
{{- end -}}
{{- $ownAuthority := or .Values.tls.client.existingSecret .Values.tls.certManager.issuerRef -}}
{{- if and .Values.tls.client.requireCertificates (not (and .Values.tls.client.enabled $ownAuthority)) -}}
{{- fail "tls.client.requireCertificates needs tls.client.enabled, and an authority that can sign for your clients: tls.client.existingSecret or tls.certManager.issuerRef" -}}
{{- end -}}
{{- if and .Values.tls.peer.allowedCommonName (not .Values.tls.peer.existingSecret) -}}
{{- fail "tls.peer.allowedCommonName needs tls.peer.existingSecret" -}}
{{- end -}}
{{- with lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-peers" (include "tenon.name" .)) -}}
{{- $running := .data.list | trim | splitList "\n" -}}
{{- if le (mul $pods 2) (len $running) -}}
{{- fail (printf "replicaCount=%d is no majority of the %d members. First upgrade with --set members=%d and the present replicaCount, and wait until etcdctl member list shows only these. Then set replicaCount=%d and members=0" $pods (len $running) $pods $pods) -}}
{{- end -}}
{{- $ready := lookup "apps/v1" "StatefulSet" $.Release.Namespace (include "tenon.name" $) | dig "status" "readyReplicas" 0 | int -}}
{{- if and (lt $pods (len $running)) (lt $ready (len $running)) -}}
{{- fail (printf "only %d of the %d members are ready, so stopping more may lose the quorum. First upgrade with --set members=%d and the present replicaCount, and wait until etcdctl member list shows only these" $ready (len $running) $pods) -}}
{{- end -}}
{{- if ne .data.authority (include "tenon.peerAuthority" $) -}}
{{- fail (printf "the authority of the members cannot change from %q to %q while they run, because they could not reach each other. Uninstall the release, which keeps its volumes, and install it again" .data.authority (include "tenon.peerAuthority" $)) -}}
{{- end -}}
{{- end -}}
