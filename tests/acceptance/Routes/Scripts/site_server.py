"""A site that says what it got, a server of forward authentication at /auth, and error pages at /page."""

from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        if self.path == "/auth":
            self.respond(200 if "session" in self.headers.get("Cookie", "") else 401, "from auth")
        elif self.path.startswith("/page"):
            self.respond(200, f"from page {self.path}")
        else:
            seen = [self.headers.get(name, "-") for name in ("X-Forwarded-Prefix", "X-Extra", "X-User")]
            self.respond(404 if self.path.endswith("/missing") else 200, f"from site {self.path} {' '.join(seen)}")

    def respond(self, status, line):
        body = f"{line}\n{'.' * 2000}".encode()
        self.send_response(status)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", str(len(body)))
        self.send_header("ETag", '"1"')
        if self.path == "/auth":
            self.send_header("X-User", "ann")
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


ThreadingHTTPServer(("", 8000), Handler).serve_forever()
