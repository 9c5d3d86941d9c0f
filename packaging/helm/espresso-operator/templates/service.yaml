# The API, for rollups and Prometheus in the cluster.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "labels" . | nindent 4 }}
spec:
  selector: {{- include "selector" . | nindent 4 }}
  ports:
    - {name: api, port: 8770, targetPort: api}
---
# The p2p port. Other operators must be able to connect even while the node is syncing.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-p2p
  labels: {{- include "labels" . | nindent 4 }}
  annotations: {{- toYaml .Values.p2p.annotations | nindent 4 }}
spec:
  type: {{ .Values.p2p.type }}
  {{- if ne .Values.p2p.type "ClusterIP" }}
  externalTrafficPolicy: Local # This preserves the peer's source address.
  {{- end }}
  publishNotReadyAddresses: true
  selector: {{- include "selector" . | nindent 4 }}
  ports:
    - {name: p2p, port: {{ .Values.p2p.port }}, targetPort: p2p}
