# From the root of the sources: docker build -f deploy/image/Dockerfile -t conclave .
# With --target etcd, it builds the variant that replaces etcd's images.
# build.sh makes the same images without an engine. It reads their stages, so keep each instruction there on one line.
FROM debian:13-slim AS build
RUN apt-get update \
 && mkdir -p /usr/share/man/man1 \
 && apt-get install -y --no-install-recommends openjdk-25-jdk-headless binutils busybox \
    ca-certificates curl netcat-openbsd tini
# Debian's Maven is too old.
COPY --from=maven:3.10 /usr/share/maven /opt/maven
ENV PATH=/opt/maven/bin:$PATH
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/root/.m2 mvn -B -ntp -DskipTests -pl deploy/packaging -am package

FROM build AS etcd-files
RUN apt-get install -y --no-install-recommends etcd-client \
 && bash deploy/image/rootfs.sh --etcd packaging/target/conclave-*/conclave-* /rootfs

FROM scratch AS etcd
COPY --from=etcd-files /rootfs /
LABEL org.opencontainers.image.title=conclave-etcd org.opencontainers.image.licenses=Apache-2.0
ENV PATH=/usr/local/bin:/opt/conclave/bin:/opt/java/bin:/usr/bin JAVA_HOME=/opt/java LANG=C.UTF-8
# As root, like etcd's own image, whose volumes belong to root. Any other uid works, too.
WORKDIR /var/lib/etcd
EXPOSE 2379/tcp 2380/tcp
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["/opt/bitnami/scripts/etcd/run.sh"]

FROM build AS files
RUN bash deploy/image/rootfs.sh packaging/target/conclave-*/conclave-* /rootfs

FROM scratch
COPY --from=files /rootfs /
LABEL org.opencontainers.image.title=conclave org.opencontainers.image.licenses=Apache-2.0
ENV PATH=/usr/local/bin:/opt/conclave/bin:/opt/java/bin:/usr/bin JAVA_HOME=/opt/java LANG=C.UTF-8
# The uid of the official image and of Confluent's, and the group of Bitnami's and of OpenShift.
USER 1000:0
WORKDIR /usr/local
# Only the official image's volumes. One for a deeper folder would hide the data of a user who mounts its parent.
VOLUME /data /datalog /logs
EXPOSE 2181/tcp 2888/tcp 3888/tcp 8080/tcp
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["zkServer.sh", "start-foreground"]
