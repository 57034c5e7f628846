{{- $container := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "tenon.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ include "tenon.name" . }}-members
  # No pod is ready before a majority runs, so none may wait for another. An upgrade still replaces one at a time.
  podManagementPolicy: Parallel
  # Clients and peers find a restarted member before the next one stops.
  minReadySeconds: 5
  selector:
    matchLabels:
      {{- include "tenon.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "tenon.selector" . | fromYaml | mergeOverwrite (deepCopy .Values.podLabels) | toYaml | nindent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      automountServiceAccountToken: false
      # A Service called etcd or tenon would add variables that look like settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.maintenance | ternary 1 60 }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      topologySpreadConstraints: {{ toJson .Values.topologySpreadConstraints }}
      affinity:
        podAntiAffinity:
          {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "tenon.selector" . | fromYaml)) }}
          {{- if eq .Values.podAntiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: [{{ dict "weight" 100 "podAffinityTerm" $term | toJson }}]
          {{- end }}
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
        {{- with .Values.runAsUser }}
        runAsUser: {{ int64 . }}
        runAsGroup: {{ int64 . }}
        fsGroup: {{ int64 . }}
        {{- end }}
        fsGroupChangePolicy: OnRootMismatch
      {{- if .Values.extraBundles.volume }}
      initContainers:
        # A node deploys only files of its own user, from a folder that no other user can write.
        - name: copy-bundles
          image: {{ include "tenon.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [sh, -ec, "mkdir -p /copy/jars; chmod 755 /copy/jars; cp /bundles/*.jar /copy/jars; chmod 644 /copy/jars/*"]
          securityContext: {{ toJson $container }}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: bundles, mountPath: /bundles, readOnly: true}
            - {name: deploy, mountPath: /copy}
      {{- end }}
      containers:
        - name: tenon
          image: {{ include "tenon.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- if .Values.maintenance }}
          command: [sleep, infinity]
          {{- else }}
          command: [etcd]
          args:
            {{- include "tenon.flags" . | nindent 12 }}
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          # A restart helps neither a pod that waits for its cluster, nor one that loads a large store. So these probes only ask whether the process hangs.
          startupProbe:
            httpGet: {path: "/livez?exclude=serializable_read", port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: "/livez?exclude=serializable_read", port: metrics}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          lifecycle:
            # The Service stops sending new connections here before the member closes its port.
            preStop:
              exec: {command: [sleep, "5"]}
          {{- end }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # With these, etcdctl works in "kubectl exec" without flags.
            {{- if .Values.tls.client.enabled }}
            - {name: ETCDCTL_CACERT, value: /etc/tenon/client-tls/ca.crt}
            {{- if .Values.tls.client.requireCertificates }}
            - {name: ETCDCTL_CERT, value: /etc/tenon/client-tls/tls.crt}
            - {name: ETCDCTL_KEY, value: /etc/tenon/client-tls/tls.key}
            {{- end }}
            {{- end }}
            {{- if .Values.auth.enabled }}
            - {name: ETCDCTL_USER, value: root}
            - name: ETCDCTL_PASSWORD
              valueFrom: {secretKeyRef: {name: {{ include "tenon.rootSecret" . | quote }}, key: password}}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.backup.credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
            {{- if .Values.console.enabled }}
            - {name: console, containerPort: 2389}
            {{- end }}
          securityContext: {{ toJson $container }}
          resources: {{ toJson .Values.resources }}
          {{- $secrets := dict }}
          {{- if .Values.auth.enabled }}{{ $_ := set $secrets "root" (include "tenon.rootSecret" .) }}{{ end }}
          {{- if .Values.tls.client.enabled }}{{ $_ := set $secrets "client-tls" (include "tenon.clientSecret" .) }}{{ end }}
          {{- if .Values.tls.peer.enabled }}{{ $_ := set $secrets "peer-tls" (include "tenon.peerSecret" .) }}{{ end }}
          {{- with .Values.backup.keySecret }}{{ $_ := set $secrets "backup-key" . }}{{ end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
            - {name: tmp, mountPath: /tmp}
            - {name: peers, mountPath: /etc/tenon/peers, readOnly: true}
            {{- range $name, $_ := $secrets }}
            - {name: {{ $name }}, mountPath: /etc/tenon/{{ $name }}, readOnly: true}
            {{- end }}
            {{- if .Values.extraBundles.volume }}
            - {name: deploy, mountPath: /opt/tenon/deploy, subPath: jars}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: peers
          configMap: {name: {{ include "tenon.name" . }}-peers}
        {{- range $name, $secret := $secrets }}
        - name: {{ $name }}
          secret: {secretName: {{ quote $secret }}, defaultMode: 0440}
        {{- end }}
        {{- with .Values.extraBundles.volume }}
        - name: deploy
          emptyDir: {}
        - name: bundles
          {{- toYaml . | nindent 10 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
