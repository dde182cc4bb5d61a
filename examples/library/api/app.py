"""Answers each request with the name of its container."""

import socket
from http.server import BaseHTTPRequestHandler, HTTPServer


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{socket.gethostname()}\n".encode())


HTTPServer(("", 8087), Handler).serve_forever()
