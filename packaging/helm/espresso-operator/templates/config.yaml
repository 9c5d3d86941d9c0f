{{- if not .Values.deployment }}{{ fail "deployment: --set-file deployment=config-files/deployments/CHAIN.json" }}{{ end }}
{{- $l1 := .Values.config.l1_rpc }}
{{- range .Values.env }}{{ $l1 = or $l1 (eq .name "ESPRESSO_OPERATOR_L1_RPC") }}{{ end }}
{{- if not $l1 }}{{ fail "config.l1_rpc: give at least one Ethereum JSON-RPC URL" }}{{ end }}
{{- $state := "/var/lib/espresso/operator" }}
{{- $own := dict
  "data_dir" (printf "%s/data" $state)
  "evidence_file" (printf "%s/evidence" $state)
  "deployment" "deployment.json"
  "key" (dict "keystore" "/run/secrets/bls.json" "password_file" "/run/secrets/bls.password"
    "vault" (printf "%s/vault" $state))
  "api" (dict "listen" "0.0.0.0:8770" "eigen_services" "object") }}
{{- /* An upgrade keeps the shape of /eigen/node/services, and adds no key that an older image rejects. */}}
{{- with lookup "v1" "ConfigMap" .Release.Namespace .Release.Name }}
{{- $shape := dig "api" "eigen_services" "" (fromYaml (index .data "operator.yaml")) }}
{{- if $shape }}{{ $_ := set $own.api "eigen_services" $shape }}{{ else }}{{ $_ := unset $own.api "eigen_services" }}{{ end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "labels" . | nindent 4 }}
data:
  operator.yaml: | {{- toYaml (mergeOverwrite $own (deepCopy .Values.config)) | nindent 4 }}
  deployment.json: | {{- .Values.deployment | nindent 4 }}
  {{- with .Values.genesis }}
  deployment.genesis.json: | {{- . | nindent 4 }}
  {{- end }}
