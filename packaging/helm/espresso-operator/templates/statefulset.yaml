apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "labels" . | nindent 4 }}
spec:
  replicas: 1 # Two nodes with the same key can be slashed.
  # With the default policy, an update waits for a pod that is not ready, even if the update would fix it. Kubernetes
  # still deletes the old pod before it creates the new one.
  podManagementPolicy: Parallel
  serviceName: {{ .Release.Name }}
  selector:
    matchLabels: {{- include "selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "labels" . | nindent 8 }}
      annotations:
        checksum/config: {{ toJson (compact (list .Values.config .Values.deployment .Values.genesis)) | sha256sum }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # The variables of a Service named espresso-operator would look like settings.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      {{- if .Values.keys.initVault }}
      initContainers:
        # This fails instead of creating a slashing protection database for a key that may have signed.
        - name: init-vault
          args: [operator, init-vault, --config, /etc/espresso/operator.yaml]
          {{- include "container" . | nindent 10 }}
      {{- end }}
      containers:
        - name: operator
          args: [operator, run, --stay, --config, /etc/espresso/operator.yaml]
          {{- include "container" . | nindent 10 }}
          ports:
            - {name: p2p, containerPort: 9470}
            - {name: api, containerPort: 8770}
          # There is no liveness probe, because a restart fixes none of the problems that /healthz reports, and must not
          # interrupt a node that is waiting for Ethereum.
          readinessProbe:
            httpGet: {path: /readyz, port: api}
            periodSeconds: 10
            timeoutSeconds: 5
      volumes:
        - name: config
          configMap: {name: {{ .Release.Name }}}
        - name: keys
          secret: {secretName: {{ .Values.keys.secret }}, defaultMode: 0440}
        - name: tmp
          emptyDir: {sizeLimit: 100Mi}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  volumeClaimTemplates:
    - metadata: {name: state}
      spec:
        accessModes: [{{ .Values.storage.accessMode }}]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.size }}}}
