# Three replicas on three nodes; see docs/operations/deploy.md.
# Replace the name of the image before you apply this file.
# Tested with Kubernetes 1.34. The effect of the PodDisruptionBudget and of the NetworkPolicy is untested.
apiVersion: v1
kind: ConfigMap
metadata:
  name: vantage
data:
  vantage.conf: |
    vantage {
      replica = ${HOSTNAME}
      members = [
        { id = vantage-0, host = vantage-0.vantage, port = 5679 }
        { id = vantage-1, host = vantage-1.vantage, port = 5679 }
        { id = vantage-2, host = vantage-2.vantage, port = 5679 }
      ]
      data-directory = /var/lib/vantage
      openflow { bind = 0.0.0.0, tls { certificate = ${HOSTNAME}".crt", key = ${HOSTNAME}".key", trusted = ca.crt } }
      http { bind = 0.0.0.0 }
      apps = [forwarding, intents]
    }
---
# Gives every replica its name; also before it is ready, since replicas get ready together.
apiVersion: v1
kind: Service
metadata:
  name: vantage
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: vantage }
  ports:
    - { name: replicas, port: 5679 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: vantage
spec:
  serviceName: vantage
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: vantage }
  template:
    metadata:
      labels: { app: vantage }
    spec:
      securityContext: { runAsUser: 6653, fsGroup: 6653 }
      containers:
        - name: vantage
          image: vantage:latest
          imagePullPolicy: IfNotPresent
          env:
            - { name: VANTAGE_OPTS, value: -Xmx2g }
          resources:
            requests: { cpu: "1", memory: 3Gi }
            limits: { memory: 3Gi }
          ports:
            - { name: replicas, containerPort: 5679 }
            # Switches connect to port 6653 of all three nodes.
            - { name: openflow, containerPort: 6653, hostPort: 6653 }
            - { name: http, containerPort: 8181 }
          readinessProbe:
            httpGet: { path: /health, port: http }
            periodSeconds: 2
          volumeMounts:
            - { name: config, mountPath: /etc/vantage }
            - { name: data, mountPath: /var/lib/vantage }
      volumes:
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - configMap: { name: vantage }
              - secret: { name: vantage }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
# Draining nodes stops only one replica at a time, so that a majority keeps running.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: vantage
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: vantage }
---
# Other pods reach only the port for switches.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: vantage
spec:
  podSelector:
    matchLabels: { app: vantage }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: vantage }
      ports:
        - port: 5679
    - ports:
        - port: 6653
