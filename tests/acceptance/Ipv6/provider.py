"""provider.py CERTIFICATE KEY NAME_SERVER TSIG_SECRET LOG: serves HTTPS on port 8443.

It takes webhooks at /hook, and has as much of DigitalOcean's API as the first records of a name in example.com need. A new record
goes to the name server. LOG gets a line for each POST, with the client's address.
"""
import json
import ssl
import subprocess
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

CERTIFICATE, KEY, NAME_SERVER, SECRET, LOG = sys.argv[1:]
records = []


class Handler(BaseHTTPRequestHandler):
    def reply(self, status, body):
        data = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def do_GET(self):
        self.reply(200, {"domain_records": records} if "/records" in self.path else {"domain": {"name": "example.com"}})

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with open(LOG, "a", encoding="utf-8") as log:
            print("POST", self.path, "from", self.client_address[0], file=log)
        if self.path != "/hook":
            records.append(dict(body, id=len(records) + 1))
            record = f"{body['name']}.example.com. {body['ttl']} {body['type']} {body['data']}"
            update = f"server {NAME_SERVER}\nzone example.com.\nupdate add {record}\nsend\n"
            subprocess.run(["knsupdate", "-y", f"hmac-sha256:orch:{SECRET}"], input=update, text=True, check=True)
        self.reply(201, {})


server, tls = ThreadingHTTPServer((NAME_SERVER, 8443), Handler), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(CERTIFICATE, KEY)
server.socket = tls.wrap_socket(server.socket, server_side=True)
server.serve_forever()
