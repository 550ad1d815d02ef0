{{- /*
A job is never part of a release, because a rollback or a reinstall would run it again. After a
second founding on an empty disk, a member could vote twice. `lookup` gives a list only when Helm
talks to a cluster, which `helm template` does not.
*/}}
{{- if .Values.task }}
{{- if lookup "v1" "ConfigMap" .Release.Namespace "" }}
{{- fail "task is only for `helm template`, because a release could run the job again" }}
{{- end }}
{{- if and (eq .Values.task "found") (ne .Values.role "member") }}
{{- fail "only a member founds a ledger: an observer prepares its disk by itself" }}
{{- end }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-{{ .Values.task }}
  namespace: {{ quote .Release.Namespace }}
spec:
  backoffLimit: 0
  template:
    metadata:
      # With these labels, the pod has the node's address for peers, and its network policy.
      labels: {{- include "holdfast.labels" . | nindent 8 }}
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      restartPolicy: Never
      shareProcessNamespace: true  # as process 1, the command would ignore Ctrl-C
      containers:
        - name: {{ .Values.task }}
          {{- include "holdfast.container" . | nindent 10 }}
          # A ready pod would get clients.
          readinessProbe:
            exec: {command: ["false"]}
          command:
            - sh
            - -ec
            - |
              install -m 600 -t /run/keys /run/secret/*.key
          {{- if ne .Values.task "recover" }}
              holdfast init --{{ .Values.task }} --config /etc/holdfast/node/config.toml
          {{- else }}
              echo "Press Enter to begin."
              read -r line
              exec holdfast recover --config /etc/holdfast/node/config.toml "$@"
            - recover
          args: {{ toJson .Values.recover.options }}
          stdin: true
          tty: true
          {{- end }}
{{- end }}
