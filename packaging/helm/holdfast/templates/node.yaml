{{- if not .Values.task }}
{{- $is_member := eq .Values.role "member" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ quote .Release.Name }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-peers
  replicas: {{ ternary 1 0 .Values.running }}
  # Only the operator can know whether the other members have a quorum without this one.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {{- include "holdfast.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "holdfast.labels" . | nindent 8 }}
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.stopSeconds }}
      initContainers:
        # A node refuses keys that its group can read, as those of a mounted secret.
        - name: keys
          {{- include "holdfast.container" . | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              install -m 600 -t /run/keys /run/secret/*.key
              {{- if not $is_member }}
              test -d /var/lib/holdfast/data/journal ||
                holdfast init --rejoin --config /etc/holdfast/node/config.toml
              {{- end }}
      containers:
        - name: node
          {{- include "holdfast.container" . | nindent 10 }}
          args: [node, --config, /etc/holdfast/node/config.toml]
          ports:
            - {name: api, containerPort: 8545}
            - {name: peers, containerPort: 8546}
          # Services keep sending requests for a moment after a pod begins to end.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          # After a power failure, a node first executes what was left open.
          startupProbe:
            httpGet: {path: /live, port: api}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /live, port: api}
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            exec:
              command: [holdfast, status, {{ ternary "--voting" "--ready" $is_member }}]
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
            successThreshold: 3
{{- end }}
