"""The guide's monitoring service. It writes the path and the body of each request as a line of WORK/pings.log."""
import http.server
import ssl
import sys

WORK = sys.argv[1]


class Ping(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        with open(f"{WORK}/pings.log", "a", encoding="utf-8") as log:
            print(self.path, *body.split(), file=log)
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        """The page's transcript has no lines of this server."""


tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(f"{WORK}/server.pem", f"{WORK}/server.key")
server = http.server.HTTPServer(("203.0.113.1", 443), Ping)
server.socket = tls.wrap_socket(server.socket, server_side=True)
server.serve_forever()
