# Three members of the example, and a Deployment for its clients. Create the secret first:
#   kubectl create secret generic stock-cluster --from-literal=secret="$(openssl rand -base64 32)"
#   kubectl apply -f config/deploy/kubernetes.yaml
# Then scale either kind:
#   kubectl scale statefulset stock --replicas=5
#   kubectl scale deployment stock-client --replicas=3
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
      # preStop + muster.members.leave-timeout + muster.shutdown.await-quorum + muster.shutdown.grace
      # + muster.shutdown.timeout + 45 s. A pod usually ends within seconds.
      terminationGracePeriodSeconds: 495
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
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
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: ["ALL"]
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
            - name: MUSTER_MEMBERS_PERMANENT # every other pod joins when it starts and leaves when it stops
              value: stock-0,stock-1,stock-2
            - name: MUSTER_SHUTDOWN_AWAIT_QUORUM # "rollout undo" stops a second pod while the first is down
              value: 2m
            - name: MUSTER_NODE_ADVERTISE
              value: $(MUSTER_NODE_ID).stock-peers:9993
            - name: MUSTER_HISTORY_RETENTION # how far back "muster rewind" reaches
              value: 1h
            - name: MUSTER_DATA_DIR
              value: /data/muster
            - name: MUSTER_NODE_HOST
              value: 0.0.0.0
            - name: MUSTER_AUTH_SECRET_FILE
              value: /etc/muster/secret
            - name: MUSTER_MANAGEMENT_ADMIN_TOKEN
              valueFrom:
                secretKeyRef:
                  name: stock-cluster
                  key: admin-token
                  optional: true # without it the management API stays closed
            - name: JDK_JAVA_OPTIONS
              value: -Xmx1434m # 70 % of the memory limit
          resources:
            requests:
              cpu: 500m
              memory: 2Gi
            limits:
              memory: 2Gi # change -Xmx with it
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
---
# Refuses to scale below the permanent members, which would lose the quorum or leave a dead voter.
# This object and its binding belong to no namespace, so applying them takes a cluster administrator.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: stock-members
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: ["apps"]
        apiVersions: ["v1"]
        operations: ["CREATE", "UPDATE"]
        resources: ["statefulsets", "statefulsets/scale"]
        resourceNames: ["stock"]
  validations:
    - expression: "!has(object.spec.replicas) || object.spec.replicas == 0 || object.spec.replicas >= 3"
      message: stock has 3 permanent members. Scale it to 3 or more, or to 0 to stop the cluster
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: stock-members
spec:
  policyName: stock-members
  validationActions: ["Deny"]
---
apiVersion: v1
kind: Service
metadata:
  name: stock-client
spec:
  selector:
    app: stock-client
  ports:
    - name: http
      port: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: stock-client
spec:
  # No replicas here, so that applying this file keeps the number that you or an autoscaler have set. It begins at 1.
  selector:
    matchLabels:
      app: stock-client
  template:
    metadata:
      labels:
        app: stock-client # not "stock", which selects the members
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
        fsGroup: 10001
      containers:
        - name: stock
          image: muster-example:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: ["ALL"]
          ports:
            - name: http
              containerPort: 8080
          env:
            - name: MUSTER_ROLE
              value: client
            - name: MUSTER_CLUSTER_NAME
              value: stock
            - name: MUSTER_RELEASE
              value: auto
            - name: MUSTER_PEERS
              value: stock-0=stock-0.stock-peers:9993,stock-1=stock-1.stock-peers:9993,stock-2=stock-2.stock-peers:9993
            - name: MUSTER_NODE_HOST
              value: 0.0.0.0
            - name: MUSTER_AUTH_SECRET_FILE
              value: /etc/muster/secret
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
            limits:
              memory: 512Mi
          startupProbe:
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
            timeoutSeconds: 5
          livenessProbe:
            httpGet:
              path: /health/live
              port: http
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec:
                command: ["sleep", "5"]
          volumeMounts:
            - name: secret
              mountPath: /etc/muster
              readOnly: true
      volumes:
        - name: secret
          secret:
            secretName: stock-cluster
            defaultMode: 0440
