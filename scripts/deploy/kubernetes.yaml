# Three Raftarium servers on Kubernetes 1.28 or later. docs/installing.md has the commands to create the secret
# that this file needs, and to start, upgrade and scale the cluster. Change the image, and the size of the disks.
#
# The pods are raftarium-1, raftarium-2 and raftarium-3. The number of a pod is the id of its server.

# Clients use https://raftarium:7001, which routes to a ready server.
apiVersion: v1
kind: Service
metadata:
  name: raftarium
  labels: {app.kubernetes.io/name: raftarium}
spec:
  selector: {app.kubernetes.io/name: raftarium}
  ports:
    - {name: https, port: 7001}
---
# This headless service provides the DNS names that peers use. The names must resolve before any server is
# ready, because a new cluster elects its first leader only when all three are running.
apiVersion: v1
kind: Service
metadata:
  name: raftarium-servers
  labels: {app.kubernetes.io/name: raftarium}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: raftarium}
  ports:
    - {name: https, port: 7001}
---
# Draining Kubernetes nodes evicts at most one server at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raftarium
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: raftarium}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raftarium
  labels: {app.kubernetes.io/name: raftarium}
spec:
  serviceName: raftarium-servers
  replicas: 3
  ordinals: {start: 1}
  # At the first start no server is ready before the others run. Upgrades still replace one pod after the other,
  # but do not wait for a pod that was down before: run 'raftarium status --wait' first.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: raftarium}
  template:
    metadata:
      labels: {app.kubernetes.io/name: raftarium}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      # SIGTERM transfers leadership before the server exits, which takes up to 4 seconds.
      terminationGracePeriodSeconds: 15
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app.kubernetes.io/name: raftarium}
      containers:
        - name: raftarium
          image: registry.example/raftarium:1.0.0
          args: [serve]
          env:
            - name: RAFTARIUM_ID
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            - name: RAFTARIUM_CLUSTER
              valueFrom:
                secretKeyRef: {name: raftarium, key: cluster}
            # The initial members. Do not edit this after a membership change.
            - name: RAFTARIUM_PEERS
              value: "1=raftarium-1.raftarium-servers:7001,\
                2=raftarium-2.raftarium-servers:7001,\
                3=raftarium-3.raftarium-servers:7001"
            # Servers that may be added later.
            - name: RAFTARIUM_JOINED
              value: "4=raftarium-4.raftarium-servers:7001,\
                5=raftarium-5.raftarium-servers:7001"
            - {name: RAFTARIUM_LISTEN, value: ":7001"}
            - {name: RAFTARIUM_DATA, value: /data}
            - {name: RAFTARIUM_SECRET_FILE, value: /etc/raftarium/secret}
            - {name: RAFTARIUM_TOKEN_FILE, value: /etc/raftarium/token}
            - {name: RAFTARIUM_READ_TOKEN_FILE, value: /etc/raftarium/read-token}
            - {name: RAFTARIUM_TLS_CA, value: /etc/raftarium/ca.crt}
            - {name: RAFTARIUM_TLS_CERT, value: /etc/raftarium/tls.crt}
            - {name: RAFTARIUM_TLS_KEY, value: /etc/raftarium/tls.key}
            # Names by which clients reach the service. Clients in other namespaces need a longer one, here and in the
            # certificate: raftarium.NAMESPACE.
            - {name: RAFTARIUM_ALLOW_HOST, value: raftarium}
            # For commands within the pod, as in 'kubectl exec raftarium-1 -- /raftarium status'.
            - {name: RAFTARIUM_ENDPOINTS, value: "127.0.0.1:7001"}
          ports:
            - {name: https, containerPort: 7001}
          # A server responds only after it has loaded its data, which can take a while.
          startupProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: {cpu: 250m, memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secrets, mountPath: /etc/raftarium, readOnly: true}
      volumes:
        - name: secrets
          secret: {secretName: raftarium, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        # Allow at least four times the size of the data; docs/disk-space.md has the formula.
        resources:
          requests: {storage: 10Gi}
