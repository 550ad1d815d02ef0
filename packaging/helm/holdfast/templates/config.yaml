{{- if not .Values.task }}
{{- if and .Values.backup.to (not (hasPrefix "s3://" .Values.backup.to)) }}
{{- fail "backup.to must begin with s3://, because a folder would be lost with the disk" }}
{{- end }}
{{- $service := printf "%s.%s" .Release.Name .Release.Namespace }}
{{- $hosts := list "localhost" "127.0.0.1" .Release.Name $service }}
{{- $hosts = concat $hosts (list (print $service ".svc") (print $service ".svc.cluster.local")) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ quote .Release.Name }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
data:
  config.toml: |
    id = {{ int64 .Values.id }}
    genesis = "/etc/holdfast/genesis/genesis.json"
    data = "/var/lib/holdfast/data"
    voting_key = "/run/keys/voting.key"
    transport_key = "/run/keys/transport.key"
    {{- if eq .Values.role "member" }}
    report_key = "/run/keys/report.key"
    {{- else }}

    [observer]
    on = true
    follow = {{ int64 .Values.follow }}
    {{- end }}

    [listen]
    peers = "0.0.0.0:8546"
    api = "0.0.0.0:8545"

    [api]
    hosts_allowed = {{ concat $hosts .Values.api.hosts | toJson }}
    safe_retries = true
    {{- if .Values.backup.to }}

    [backup]
    to = {{ toJson .Values.backup.to }}
    recipients = {{ toJson .Values.backup.recipients }}
    {{- end }}
    {{- .Values.settings | nindent 4 }}
{{- end }}
