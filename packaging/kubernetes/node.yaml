# The node of one member: replace @N@ by its id, and @IMAGE@. Each member has its own StatefulSet,
# so that no pod can read the keys of another.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: member@N@
spec:
  serviceName: member@N@
  replicas: 1
  # A rolling update would ignore the disruption budget, and stop all four at once.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: holdfast, member: "@N@"}
  template:
    metadata:
      labels: {app: holdfast, member: "@N@"}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false  # they would set variables that begin with HOLDFAST_
      terminationGracePeriodSeconds: 300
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
      initContainers:
        # A node refuses keys that its group can read, as those of a mounted secret.
        - name: keys
          image: "@IMAGE@"
          command: [sh, -c, install -m 600 -t /run/keys /run/secret/*.key]
          resources:
            requests: {cpu: "1", memory: 2Gi}
          securityContext: &confined
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: secret, mountPath: /run/secret, readOnly: true}
            - {name: keys, mountPath: /run/keys}
      containers:
        - name: node
          image: "@IMAGE@"
          args: [node, --config, /etc/holdfast/node/config.toml]
          # The variables for a bucket in backup.to, such as AWS_ACCESS_KEY_ID.
          envFrom:
            - secretRef: {name: member@N@-backup, optional: true}
          securityContext: *confined
          ports:
            - {name: api, containerPort: 8545}
            - {name: peers, containerPort: 8546}
          resources:
            requests: {cpu: "1", memory: 2Gi}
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
          # Not /health: a node that abstains passes that too.
          readinessProbe:
            exec:
              command: [holdfast, status, --voting]
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
            successThreshold: 3  # the others may skip its first turns
          volumeMounts:
            - {name: config, mountPath: /etc/holdfast/node, readOnly: true}
            - {name: genesis, mountPath: /etc/holdfast/genesis, readOnly: true}
            - {name: keys, mountPath: /run/keys, readOnly: true}
            - {name: data, mountPath: /var/lib/holdfast}
      volumes:
        - {name: config, configMap: {name: member@N@}}
        - {name: genesis, configMap: {name: genesis}}
        - {name: secret, secret: {secretName: member@N@, defaultMode: 288}}  # 0440
        - {name: keys, emptyDir: {medium: Memory}}
        - {name: data, persistentVolumeClaim: {claimName: member@N@}}
