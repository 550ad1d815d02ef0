{{- if not .Values.task }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ quote .Release.Name }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep  # the journal has the member's votes
spec:
  accessModes: [ReadWriteOncePod]  # no second node, and no job next to the node
  {{- with .Values.storage.className }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: {storage: {{ quote .Values.storage.size }}}
{{- end }}
