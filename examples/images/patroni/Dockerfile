# The programs of examples/stacks/postgres-ha.yml.
FROM debian:12-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends postgresql-15 patroni python3-etcd etcd-server etcd-client haproxy curl \
    && rm -rf /var/lib/apt/lists/*
# The ids of the packages' users can change with each build, and the volumes need one owner.
RUN echo member:x:5432:5432::/tmp:/bin/sh >>/etc/passwd && echo member:x:5432: >>/etc/group && install -d -o 5432 -g 5432 /data
COPY patroni.yml haproxy.cfg /etc/
COPY scripts /usr/local/bin
ENV PATH=/usr/local/bin:/usr/lib/postgresql/15/bin:/usr/sbin:/usr/bin LANG=C.UTF-8 PGHOST=/tmp PGUSER=postgres
USER member
