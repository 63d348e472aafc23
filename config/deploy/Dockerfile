# The example as an image. From the repository root, after "mvn package":
#   docker build -f config/deploy/Dockerfile -t muster-example:1 muster-helidon-example/target
FROM eclipse-temurin:21-jre
RUN useradd --uid 10001 --user-group muster && install -d -o muster -g muster /data
COPY libs /app/libs
COPY muster-helidon-example.jar /app/
ENV SERVER_HOST=0.0.0.0 SERVER_PORT=8080 MUSTER_NODE_HOST=0.0.0.0 MUSTER_DATA_DIR=/data/muster
USER 10001
VOLUME /data
EXPOSE 8080 9993
# No shell, so that SIGTERM reaches the JVM and the node transfers leadership.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=70", "-jar", "/app/muster-helidon-example.jar"]
