# The test adds the machine's busybox to this directory. A base image would not outlast a prune.
FROM scratch
COPY . /
RUN ["/busybox", "sh", "-c", "/busybox mkdir -p /bin && /busybox --install -s /bin"]
ARG BUILD
ENV BUILD=$BUILD
