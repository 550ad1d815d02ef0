# Prepares the disk of a member whose node does not run: replace @N@ by its id, @IMAGE@, and @INIT@
# by --found or --rejoin. No node does this by itself: after --found on a disk that was emptied, it
# could vote twice. On a disk with a damaged store, --rejoin keeps the journal.
apiVersion: batch/v1
kind: Job
metadata:
  name: init@N@
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      # A disk may belong to the machine that first uses it, and each member needs its own machine.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: holdfast}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: init
          image: "@IMAGE@"
          command:
            - sh
            - -ec
            - |
              install -m 600 -t /run/keys /run/secret/*.key
              holdfast init @INIT@ --config /etc/holdfast/node/config.toml
          resources:
            requests: {cpu: "1", memory: 2Gi}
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
      volumes:
        - {name: config, configMap: {name: member@N@}}
        - {name: genesis, configMap: {name: genesis}}
        - {name: secret, secret: {secretName: member@N@, defaultMode: 288}}  # 0440
        - {name: keys, emptyDir: {medium: Memory}}
        - {name: data, persistentVolumeClaim: {claimName: member@N@}}
