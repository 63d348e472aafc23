# The example as an image. From the repository root, after "mvn package":
#   docker build -f config/deploy/Dockerfile -t muster-example:1 muster-helidon-example/target
ARG JDK=25
FROM eclipse-temurin:${JDK}-jre
RUN useradd --uid 10001 --user-group muster && install -d -o muster -g muster /data
COPY libs /app/libs
COPY muster-helidon-example.jar /app/
# Start one node and stop it again. The JVM then writes its AOT cache, which shortens later starts.
# The cached machine code stays unused, because the image may run on another processor.
# This step runs in /bin/sh, because older Podman cannot choose another. Only the probe needs bash, for /dev/tcp.
RUN set -e; \
    timeout --foreground -s KILL 600 java -XX:AOTCacheOutput=/app/start.aot -Dserver.port=8080 \
        -Dmuster.data.dir=/app/training -jar /app/muster-helidon-example.jar & \
    node=$!; \
    until bash -c 'exec 3<>/dev/tcp/127.0.0.1/8080 && \
            printf "GET /health/ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n" >&3 && \
            head -n 1 <&3 | grep " 20"' 2>/dev/null; do \
        kill -0 $node; sleep 1; \
    done; \
    sleep 5; kill $node; wait $node || true; \
    rm -r /app/training; \
    chmod a+r /app/start.aot; \
    echo -XX:AOTCache=/app/start.aot -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching >/app/jvm.options
# Alone, the image keeps its cluster port on loopback. The manifests set MUSTER_NODE_HOST together with a secret.
ENV SERVER_HOST=0.0.0.0 SERVER_PORT=8080 MUSTER_DATA_DIR=/data/muster
USER 10001
VOLUME /data
EXPOSE 8080 9993
# The JVM needs about 250 MiB beside the heap, so half of the memory is safe from 512 MiB on. In a larger container,
# JDK_JAVA_OPTIONS=-Xmx... gives the heap more. The default initial heap is too small for the AOT cache.
# No shell, so that SIGTERM reaches the JVM and the node transfers leadership.
ENTRYPOINT ["java", "@/app/jvm.options", "-XX:InitialRAMPercentage=25", "-XX:MaxRAMPercentage=50", "-jar", "/app/muster-helidon-example.jar"]
