"""Clients without timeouts, which connect again when their connection breaks. Each prints its name and the time when a new server has
responded to it. The client "fresh" shows how early that is possible: it has a new connection for each query."""
import itertools
import os
import select
import socket
import threading
import time

import psycopg2


def postgres(host, **options):
    connection = psycopg2.connect(host=host, user="postgres", **options)
    connection.autocommit = True
    return connection


def query(connection, sql="select pg_postmaster_start_time()"):
    with connection.cursor() as cursor:
        cursor.execute(sql)
        return cursor.fetchone()


def fresh():
    yield query(postgres("db", connect_timeout=2))


def pool():
    """A connection for all requests, as with Django's CONN_MAX_AGE."""
    connection = postgres("db")
    while True:
        yield query(connection)
        time.sleep(0.1)


def listen(host):
    connection = postgres(host)
    yield query(connection, "listen news; select pg_postmaster_start_time()")
    while select.select([connection], [], []):
        connection.poll()


def subscribe(servers=itertools.count()):
    with socket.create_connection(("cache", 6379)) as connection:
        connection.sendall(b"SUBSCRIBE news\r\n")
        if b"subscribe" in connection.recv(100):
            yield next(servers)
        while connection.recv(100):
            pass


def run(name, session):
    last = None
    while True:
        try:
            for server in session():
                if server != last:
                    os.write(1, f"{name} {time.time()}\n".encode())
                last = server
        except (OSError, psycopg2.Error):
            pass
        time.sleep(0.1)


for client in {
    "fresh": fresh,
    "pool": pool,
    "listen": lambda: listen("db"),
    "listen-tasks": lambda: listen("tasks.db"),
    "listen-port": lambda: listen(os.environ["NODE"]),
    "subscriber": subscribe,
}.items():
    threading.Thread(target=run, args=client).start()
