"""An application without timeouts. Each of its connections inserts orders, and connects again after an error.

It appends a line for each acknowledged order to /work/orders/NODE: the order's id, the connection's name, and the time.
"""
import os
import threading
import time
import uuid

import psycopg2

CONNECTIONS = 3
NODE = os.environ["NODE"]
RUN = uuid.uuid4().hex[:8]
LOG = os.open(f"/work/orders/{NODE}", os.O_WRONLY | os.O_APPEND | os.O_CREAT)


def insert_orders(name):
    connection = psycopg2.connect("postgresql://app@pg_db/app")
    try:
        connection.autocommit = True
        while True:
            order = uuid.uuid4()
            connection.cursor().execute("insert into orders values (%s)", [str(order)])
            os.write(LOG, f"{order} {name} {time.time():.3f}\n".encode())
            time.sleep(0.1)
    finally:
        connection.close()


def keep_connected(name):
    while True:
        try:
            insert_orders(name)
        except psycopg2.Error as error:
            print(name, str(error).splitlines()[0], flush=True)
            time.sleep(0.3)


for number in range(CONNECTIONS):
    threading.Thread(target=keep_connected, args=[f"{NODE}/{RUN}/{number}"]).start()
