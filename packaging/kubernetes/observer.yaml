# One observer: replace @N@ by its id, and @IMAGE@. If the members have changed since genesis, copy
# the section [bootstrap] from its config.toml.
# Before a promotion, take the affinity and the updateStrategy from node.yaml. After it, take the
# readinessProbe and the label `app`, so that the disruption budget counts this node.
apiVersion: v1
kind: Service
metadata:
  name: observers
spec:
  selector: {app: holdfast-observer}
  # Only one node knows a client's filters, and all its waiting transactions.
  sessionAffinity: ClientIP
  ports:
    - {name: api, port: 8545}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: observer@N@
data:
  config.toml: |
    id = @N@
    genesis = "/etc/holdfast/genesis/genesis.json"
    data = "/var/lib/holdfast/data"
    voting_key = "/run/keys/voting.key"
    transport_key = "/run/keys/transport.key"

    [observer]
    on = true
    follow = 0

    [listen]
    peers = "0.0.0.0:8546"
    api = "0.0.0.0:8545"

    [api]
    hosts_allowed = ["localhost", "127.0.0.1", "observers", "observer@N@"]
    safe_retries = true
---
apiVersion: v1
kind: Service
metadata:
  name: observer@N@
spec:
  selector: {observer: "@N@"}
  publishNotReadyAddresses: true
  ports:
    - {name: api, port: 8545}
    - {name: peers, port: 8546}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: observer@N@
spec:
  accessModes: [ReadWriteOncePod]
  resources:
    requests: {storage: 100Gi}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: observer@N@
spec:
  serviceName: observer@N@
  replicas: 1
  selector:
    matchLabels: {observer: "@N@"}
  template:
    metadata:
      labels: {app: holdfast-observer, observer: "@N@"}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false  # they would set variables that begin with HOLDFAST_
      terminationGracePeriodSeconds: 300
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        # A node refuses keys that its group can read, as those of a mounted secret.
        # Unlike --found, --rejoin is safe on any empty disk.
        - name: init
          image: "@IMAGE@"
          command:
            - sh
            - -ec
            - |
              install -m 600 -t /run/keys /run/secret/*.key
              test -d /var/lib/holdfast/data/journal ||
                holdfast init --rejoin --config /etc/holdfast/node/config.toml
          resources:
            requests: {cpu: "1", memory: 2Gi}
          securityContext: &confined
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: secret, mountPath: /run/secret, readOnly: true}
            - {name: keys, mountPath: /run/keys}
            - {name: config, mountPath: /etc/holdfast/node, readOnly: true}
            - {name: genesis, mountPath: /etc/holdfast/genesis, readOnly: true}
            - {name: data, mountPath: /var/lib/holdfast}
      containers:
        - name: node
          image: "@IMAGE@"
          args: [node, --config, /etc/holdfast/node/config.toml]
          # The variables for a bucket in backup.to, such as AWS_ACCESS_KEY_ID.
          envFrom:
            - secretRef: {name: observer@N@-backup, optional: true}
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
              command: [holdfast, status, --ready]
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          volumeMounts:
            - {name: config, mountPath: /etc/holdfast/node, readOnly: true}
            - {name: genesis, mountPath: /etc/holdfast/genesis, readOnly: true}
            - {name: keys, mountPath: /run/keys, readOnly: true}
            - {name: data, mountPath: /var/lib/holdfast}
      volumes:
        - {name: config, configMap: {name: observer@N@}}
        - {name: genesis, configMap: {name: genesis}}
        - {name: secret, secret: {secretName: observer@N@, defaultMode: 288}}  # 0440
        - {name: keys, emptyDir: {medium: Memory}}
        - {name: data, persistentVolumeClaim: {claimName: observer@N@}}
