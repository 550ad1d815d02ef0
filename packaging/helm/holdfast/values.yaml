# docs/operate/kubernetes.md has the steps. Never put a key here: Helm stores all values.
id: null  # the node's id in the ledger
image: ""  # the image in your registry, with its tag or digest
imagePullSecrets: []  # names of Secrets
role: member  # or observer
follow: 0  # for an observer: the id of the observer that sends it blocks, or 0 for a member
running: true  # false stops the node, and keeps its disk
genesisConfigMap: genesis  # has genesis.json
keysSecret: ""  # has voting.key, transport.key and a member's report.key; default: RELEASE-keys
settings: ""  # further sections of config.toml, such as [bootstrap]
stopSeconds: 300  # the time for a planned stop
resources:  # of every container
  requests: {cpu: "1", memory: 2Gi}
  limits: {}
nodeSelector: {}
tolerations: []
storage:
  size: 100Gi
  className: ""  # default: that of the cluster
peers:  # the Service RELEASE-peers. The node's address in the ledger must lead to it.
  type: ClusterIP  # or LoadBalancer, or NodePort
  port: 8546
  nodePort: 0  # 0 lets Kubernetes choose
  annotations: {}
api:
  hosts: []  # further names by which clients reach the node
networkPolicy:  # the lists have the form of `from` and `egress` in a NetworkPolicy
  enabled: true
  peersFrom: []  # empty: from anywhere
  apiFrom: [{podSelector: {}}]  # the pods of this namespace; empty: nobody
  egress: []  # empty: to anywhere
backup:
  to: ""  # s3://BUCKET/FOLDER
  recipients: []  # public keys of age
  secret: ""  # a Secret with the bucket's variables, such as AWS_ACCESS_KEY_ID
# Only for `helm template`: found, rejoin or recover. The chart then prints that job alone.
task: ""
recover:
  options: []  # of `holdfast recover`
