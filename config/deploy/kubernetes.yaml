# Three nodes of the example. Create the secret first:
#   kubectl create secret generic stock-cluster --from-literal=secret="$(openssl rand -base64 32)"
#   kubectl apply -f config/deploy/kubernetes.yaml
apiVersion: v1
kind: Service
metadata:
  name: stock-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # no pod is ready before there is a leader
  selector:
    app: stock
  ports:
    - name: muster
      port: 9993
---
apiVersion: v1
kind: Service
metadata:
  name: stock
spec:
  selector:
    app: stock
  ports:
    - name: http
      port: 8080
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: stock
spec:
  maxUnavailable: 1 # keeps a majority during a drain
  selector:
    matchLabels:
      app: stock
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: stock
spec:
  serviceName: stock-peers
  replicas: 3
  podManagementPolicy: Parallel # one pod alone never gets ready
  selector:
    matchLabels:
      app: stock
  template:
    metadata:
      labels:
        app: stock
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
    spec:
      enableServiceLinks: false # their variables can collide with configuration keys
      terminationGracePeriodSeconds: 45 # preStop + muster.shutdown.grace + muster.shutdown.timeout + 15 s
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app: stock
      containers:
        - name: stock
          image: muster-example:1
          ports:
            - name: http
              containerPort: 8080
            - name: muster
              containerPort: 9993
          env:
            - name: MUSTER_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: MUSTER_CLUSTER_NAME
              value: stock
            - name: MUSTER_RELEASE # lets a rolling update change or delete a write
              value: auto
            - name: MUSTER_PEERS
              value: stock-0=stock-0.stock-peers:9993,stock-1=stock-1.stock-peers:9993,stock-2=stock-2.stock-peers:9993
            - name: MUSTER_NODE_ADVERTISE
              value: $(MUSTER_NODE_ID).stock-peers:9993
            - name: MUSTER_DATA_DIR
              value: /data/muster
            - name: MUSTER_AUTH_SECRET_FILE
              value: /etc/muster/secret
            - name: MUSTER_MANAGEMENT_ADMIN_TOKEN
              valueFrom:
                secretKeyRef:
                  name: stock-cluster
                  key: admin-token
                  optional: true # without it the management API stays closed
          resources:
            requests:
              cpu: 500m
              memory: 2Gi
            limits:
              memory: 2Gi
          startupProbe: # allows ten minutes for replaying the log
            httpGet:
              path: /health/started
              port: http
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 120
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
            periodSeconds: 5
            timeoutSeconds: 5 # 1 if not set, and a busy node may take longer
          livenessProbe:
            httpGet:
              path: /health/live
              port: http
            timeoutSeconds: 5
          lifecycle:
            preStop: # lets the Service remove the pod first
              exec:
                command: ["sleep", "5"]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: secret # no subPath, so that a rotated secret arrives
              mountPath: /etc/muster
              readOnly: true
      volumes:
        - name: secret
          secret:
            secretName: stock-cluster
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 5Gi
