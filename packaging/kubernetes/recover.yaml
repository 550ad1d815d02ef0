# Runs `holdfast recover` for a member whose StatefulSet is scaled to 0: replace @N@ by its id,
# @IMAGE@, and @OPTIONS@ by further options or nothing. docs/operate/deploy.md has the steps.
apiVersion: v1
kind: Pod
metadata:
  name: recover@N@
  labels: {app: holdfast, member: "@N@"}  # the other members reach it through the member's Service
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false  # they would set variables that begin with HOLDFAST_
  shareProcessNamespace: true  # as process 1, the command would ignore Ctrl-C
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
    - name: recover
      image: "@IMAGE@"
      # A terminal shows only what is printed after it has attached, so the command waits for Enter.
      command:
        - sh
        - -ec
        - |
          install -m 600 -t /run/keys /run/secret/*.key
          echo "Press Enter to begin."
          read -r line
          exec holdfast recover --config /etc/holdfast/node/config.toml @OPTIONS@
      stdin: true
      tty: true
      # The variables for a bucket in backup.to, such as AWS_ACCESS_KEY_ID.
      envFrom:
        - secretRef: {name: member@N@-backup, optional: true}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      ports:
        - {name: peers, containerPort: 8546}
      resources:
        requests: {cpu: "1", memory: 2Gi}
      # A ready pod would get clients, and the disruption budget would count it as a vote.
      readinessProbe:
        exec:
          command: ["false"]
      volumeMounts:
        - {name: config, mountPath: /etc/holdfast/node, readOnly: true}
        - {name: genesis, mountPath: /etc/holdfast/genesis, readOnly: true}
        - {name: secret, mountPath: /run/secret, readOnly: true}
        - {name: keys, mountPath: /run/keys}
        - {name: data, mountPath: /var/lib/holdfast}
  volumes:
    - {name: config, configMap: {name: member@N@}}
    - {name: genesis, configMap: {name: genesis}}
    - name: secret
      projected:
        defaultMode: 288  # 0440
        sources:
          - secret: {name: member@N@}
          - secret: {name: member@N@-recover, optional: true}  # identity.key, for encrypted backups
    - {name: keys, emptyDir: {medium: Memory}}
    - {name: data, persistentVolumeClaim: {claimName: member@N@}}
