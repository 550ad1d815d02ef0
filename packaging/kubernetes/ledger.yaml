# What the four members share. docs/operate/deploy.md has the steps.
apiVersion: v1
kind: Service
metadata:
  name: holdfast
spec:
  selector: {app: holdfast}
  # Only one node knows a client's filters, and all its waiting transactions.
  sessionAffinity: ClientIP
  ports:
    - {name: api, port: 8545}
---
# A member counts only while it votes, and three are a quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: holdfast
spec:
  selector:
    matchLabels: {app: holdfast}
  minAvailable: 3
