{{- /* Refuses values that contradict each other, or the Secrets of the running cluster. It renders nothing. */ -}}
{{- if gt (int .Values.members) (int .Values.replicaCount) -}}
{{- fail "members must not be greater than replicaCount" -}}
{{- end -}}
{{- if and .Values.console.enabled (not (and .Values.auth.enabled .Values.tls.client.enabled)) -}}
{{- fail "console.enabled needs auth.enabled and tls.client.enabled" -}}
{{- end -}}
{{- range list "metrics" (printf "storage-%s" .Values.storageEngine) -}}
{{- if has (printf "-%s" .) $.Values.extraBundles.names -}}
{{- fail (printf "extraBundles.names cannot leave out %s: the chart needs the bundles for metrics and storageEngine" .) -}}
{{- end -}}
{{- end -}}
{{- $encryption := .Values.encryption | default dict -}}
{{- if and $encryption.oldKeyEntry (not $encryption.existingSecret) -}}
{{- fail "encryption.oldKeyEntry needs encryption.existingSecret" -}}
{{- end -}}
{{- if include "tenon.keyEntry" . -}}
{{- if eq .Values.storageEngine "bolt" -}}
{{- fail "encryption does not work with storageEngine=bolt, whose file is etcd's own format. Change the engine of existing members with \"rollout storage\" first" -}}
{{- end -}}
{{- $hasBackupKey := or .Values.backup.keySecret (contains "--tenon-backup-key-file=" (join " " .Values.extraArgs)) -}}
{{- if and (or .Values.backup.url (ne .Values.backup.snapshots.every "0s")) (not $hasBackupKey) -}}
{{- fail "with encryption, backup.url and backup.snapshots need backup.keySecret, so that they are not less protected than the volumes" -}}
{{- end -}}
{{- else if and $encryption.existingSecret (not $encryption.oldKeyEntry) -}}
{{- fail "encryption.keyEntry is empty. To turn encryption off, name the entry of the present key in encryption.oldKeyEntry" -}}
{{- end -}}
{{- $ownAuthority := or .Values.tls.client.existingSecret .Values.tls.certManager.issuerRef -}}
{{- if and .Values.tls.client.requireCertificates (not (and .Values.tls.client.enabled $ownAuthority)) -}}
{{- fail "tls.client.requireCertificates needs tls.client.enabled, and an authority that can sign for your clients: tls.client.existingSecret or tls.certManager.issuerRef" -}}
{{- end -}}
{{- if and .Values.tls.peer.allowedCommonName (not .Values.tls.peer.existingSecret) -}}
{{- fail "tls.peer.allowedCommonName needs tls.peer.existingSecret" -}}
{{- end -}}
{{- $tls := .Values.tls -}}
{{- /* A generated Secret is no default here: a rendering without access to the cluster would end the renewals of a release whose peers have this issuer. */ -}}
{{- if and $tls.peer.enabled (not $tls.peer.existingSecret) $tls.certManager.issuerRef (not $tls.certManager.peerIssuerRef) -}}
{{- fail "tls.certManager.issuerRef is only for the client port, because every user of an issuer can act as a member. Name an issuer that signs only for the members in tls.certManager.peerIssuerRef. If the members already run with the clients' issuer, name that one first, and rotate it as docs/clusters.md says" -}}
{{- end -}}
{{- if and $tls.peer.enabled $tls.client.enabled $tls.peer.existingSecret (not $tls.peer.allowedCommonName) -}}
{{- $authorities := list -}}
{{- range $use := list "peer" "client" -}}
{{- $map := (get $tls $use).trustedConfigMap -}}
{{- $name := $map | default (include (printf "tenon.%sSecret" $use) $) -}}
{{- $kind := empty $map | ternary "Secret" "ConfigMap" -}}
{{- /* Without access to the cluster, only the names can be compared. */ -}}
{{- $authorities = append $authorities (lookup "v1" $kind $.Release.Namespace $name | dig "data" "ca.crt" (print $kind " " $name)) -}}
{{- end -}}
{{- if eq (first $authorities) (last $authorities) -}}
{{- fail "clients and members have the same authority, so every client could act as a member. Set tls.peer.allowedCommonName to the common name of the members' certificate" -}}
{{- end -}}
{{- end -}}
{{- with lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-peers" (include "tenon.name" .)) -}}
{{- $authority := include "tenon.peerAuthority" $ -}}
{{- /* The issuer may change while the members take their authorities from a ConfigMap, which can hold both. */ -}}
{{- $sameTrust := and .data.trusted (eq (toString .data.trusted) (toString $.Values.tls.peer.trustedConfigMap)) -}}
{{- if and (ne .data.authority $authority) (not (and $sameTrust (hasPrefix "issuer " .data.authority) (hasPrefix "issuer " $authority))) -}}
{{- fail (printf "the authority of the members cannot change from %q to %q while they run, because they could not reach each other. Rotate it as docs/clusters.md says. Or uninstall the release, which keeps its volumes, and install it again" .data.authority $authority) -}}
{{- end -}}
{{- end -}}
