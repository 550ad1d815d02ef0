{{/* What the pods of the node and of its jobs share. */}}

{{- define "holdfast.labels" -}}
app.kubernetes.io/name: holdfast
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "holdfast.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false  # they would set variables that begin with HOLDFAST_
imagePullSecrets:
  {{- range .Values.imagePullSecrets }}
  - name: {{ quote . }}
  {{- else }} []
  {{- end }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels: {app.kubernetes.io/name: holdfast}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
volumes:
  - {name: config, configMap: {name: {{ quote .Release.Name }}}}
  - {name: genesis, configMap: {name: {{ quote .Values.genesisConfigMap }}}}
  - name: secret
    projected:
      defaultMode: 288  # 0440
      sources:
        - secret: {name: {{ .Values.keysSecret | default (print .Release.Name "-keys") | quote }}}
        {{- if eq .Values.task "recover" }}
        - secret: {name: {{ .Release.Name }}-recover, optional: true}  # identity.key
        {{- end }}
  - {name: keys, emptyDir: {medium: Memory}}
  - {name: data, persistentVolumeClaim: {claimName: {{ quote .Release.Name }}}}
{{- end }}

{{- define "holdfast.container" -}}
image: {{ quote .Values.image }}
resources: {{ toJson .Values.resources }}
{{- with .Values.backup.secret }}
envFrom:
  - secretRef: {name: {{ quote . }}}
{{- end }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: config, mountPath: /etc/holdfast/node, readOnly: true}
  - {name: genesis, mountPath: /etc/holdfast/genesis, readOnly: true}
  - {name: secret, mountPath: /run/secret, readOnly: true}
  - {name: keys, mountPath: /run/keys}
  - {name: data, mountPath: /var/lib/holdfast}
{{- end }}
