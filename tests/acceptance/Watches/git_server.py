"""Serves the checkouts in a folder over HTTP as NAME.git, with the downloads of Git LFS. The arguments are the folder and the address."""
import json
import os
import subprocess
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

ROOT, ADDRESS, PORT = sys.argv[1], sys.argv[2], 8418


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        name, rest = self.path.split(".git/", 1)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if rest == "info/lfs/objects/batch":
            objects = [self.locate(name, wanted) for wanted in json.loads(body)["objects"]]
            self.reply(200, "application/vnd.git-lfs+json", json.dumps({"objects": objects}).encode())
        elif rest.startswith("lfs/objects/"):
            with open(f"{ROOT}{name}/.git/{rest}", "rb") as file:
                self.reply(200, "application/octet-stream", file.read())
        else:
            self.run_git(name, rest, body)

    do_POST = do_GET

    @staticmethod
    def locate(name, wanted):
        oid = wanted["oid"]
        path = f"lfs/objects/{oid[:2]}/{oid[2:4]}/{oid}"
        if not os.path.exists(f"{ROOT}{name}/.git/{path}"):
            return {**wanted, "error": {"code": 404, "message": "Object does not exist"}}
        return {**wanted, "actions": {"download": {"href": f"http://{ADDRESS}:{PORT}{name}.git/{path}"}}}

    def run_git(self, name, rest, body):
        path, _, query = rest.partition("?")
        variables = {
            "GIT_PROJECT_ROOT": ROOT, "GIT_HTTP_EXPORT_ALL": "1", "PATH_INFO": f"{name}/.git/{path}", "QUERY_STRING": query,
            "REQUEST_METHOD": self.command, "CONTENT_TYPE": self.headers.get("Content-Type", ""),
            "GIT_PROTOCOL": self.headers.get("Git-Protocol", ""), "HTTP_CONTENT_ENCODING": self.headers.get("Content-Encoding", ""),
        }
        output = subprocess.run(["git", "http-backend"], input=body, env={**os.environ, **variables}, capture_output=True).stdout
        head, _, content = output.partition(b"\r\n\r\n")
        headers = dict(line.split(": ", 1) for line in head.decode().split("\r\n"))
        self.reply(int(headers.get("Status", "200")[:3]), headers.get("Content-Type", "text/plain"), content)

    def reply(self, status, kind, content):
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)


ThreadingHTTPServer((ADDRESS, PORT), Handler).serve_forever()
