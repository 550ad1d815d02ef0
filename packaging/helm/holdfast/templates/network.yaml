{{- if not .Values.task }}
apiVersion: v1
kind: Service
metadata:
  name: {{ quote .Release.Name }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  selector: {{- include "holdfast.labels" . | nindent 4 }}
  ports:
    - {name: api, port: 8545}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.peers.annotations }}
spec:
  type: {{ .Values.peers.type }}
  selector: {{- include "holdfast.labels" . | nindent 4 }}
  publishNotReadyAddresses: true  # a node becomes ready only by talking to its peers
  ports:
    - name: peers
      port: {{ .Values.peers.port }}
      targetPort: 8546
      {{- with .Values.peers.nodePort }}
      nodePort: {{ . }}
      {{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ quote .Release.Name }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "holdfast.labels" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{port: 8546}]
      {{- with .Values.networkPolicy.peersFrom }}
      from: {{ toJson . }}
      {{- end }}
    {{- with .Values.networkPolicy.apiFrom }}
    - ports: [{port: 8545}]
      from: {{ toJson . }}
    {{- end }}
  egress: {{ .Values.networkPolicy.egress | default (list dict) | toJson }}
{{- end }}
{{- end }}
