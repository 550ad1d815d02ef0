# Settings, address and disk of one member: replace @N@ by its id.
apiVersion: v1
kind: ConfigMap
metadata:
  name: member@N@
data:
  config.toml: |
    id = @N@
    genesis = "/etc/holdfast/genesis/genesis.json"
    data = "/var/lib/holdfast/data"
    voting_key = "/run/keys/voting.key"
    transport_key = "/run/keys/transport.key"
    report_key = "/run/keys/report.key"

    [listen]
    peers = "0.0.0.0:8546"
    api = "0.0.0.0:8545"

    [api]
    hosts_allowed = ["localhost", "127.0.0.1", "holdfast", "member@N@"]
    safe_retries = true
---
apiVersion: v1
kind: Service
metadata:
  name: member@N@
spec:
  selector: {app: holdfast, member: "@N@"}
  publishNotReadyAddresses: true  # it becomes ready only by talking to its peers
  ports:
    - {name: api, port: 8545}
    - {name: peers, port: 8546}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: member@N@
spec:
  accessModes: [ReadWriteOncePod]  # two nodes on one journal could contradict each other
  resources:
    requests: {storage: 100Gi}
