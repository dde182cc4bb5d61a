"""Sends the requests of a loop from a network namespace of the recorded swarm."""

import errno
import re
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path
from typing import BinaryIO
from urllib.parse import urlsplit

from relay import enter_network
from script import HOST_NAME, Loop, address

# The default of swarmlab's `load`.
TIMEOUT_SECONDS = 3
DNS_TIMEOUT_SECONDS = 2
EMBEDDED_DNS = ("127.0.0.11", 53)
ERRORS: dict[int | None, str] = {
    errno.ECONNREFUSED: "refused",
    errno.EHOSTUNREACH: "no route",
    errno.ENETUNREACH: "unreachable",
    errno.ECONNRESET: "reset",
    errno.EPIPE: "reset",
}


def resolve(name: str) -> str | None:
    """The first address that Docker's embedded DNS server has for a name."""
    header = b"\0\1\1\0\0\1\0\0\0\0\0\0"
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    query = header + labels + b"\0\0\1\0\1"
    with socket.socket(type=socket.SOCK_DGRAM) as dns:
        dns.settimeout(DNS_TIMEOUT_SECONDS)
        try:
            dns.connect(EMBEDDED_DNS)
            dns.send(query)
            answers = dns.recv(1500)[len(query) :]
        except OSError:
            return None
    # Type A, class IN, any TTL, and four bytes of data.
    record = re.search(rb"\0\x01\0\x01....\0\x04(....)", answers, re.DOTALL)
    return socket.inet_ntoa(record[1]) if record else None


def read_response(stream: BinaryIO) -> bytes:
    """Stops after the body, as curl does, so that a lost FIN does not fail the request."""
    head = b""
    for line in stream:
        head += line
        if not line.strip():
            break
    length = re.search(rb"(?im)^content-length: *(\d+)", head)
    return head + stream.read(int(length[1]) if length else -1)


def get(ip: str, port: int, path: str, timeout: float = TIMEOUT_SECONDS) -> str:
    """Makes one request on a new connection, and returns one of `traffic.RESULTS`."""
    deadline = time.monotonic() + timeout
    connected = False
    with socket.socket() as connection:
        try:
            connection.settimeout(timeout)
            connection.connect((ip, port))
            connected = True
            connection.settimeout(max(0.001, deadline - time.monotonic()))
            connection.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
            with connection.makefile("rb") as stream:
                response = read_response(stream)
        except TimeoutError:
            return "hangs" if connected else "timeout"
        except OSError as error:
            if error.errno not in ERRORS:
                raise
            return ERRORS[error.errno]
    # The socket's timeout applies to each read, so a response in several segments can outlast it.
    if time.monotonic() > deadline:
        return "hangs"
    if not response:
        return "empty"
    return "ok" if re.match(rb"HTTP/\S+ [23]", response) else "error"


@dataclass(frozen=True)
class Request:
    result: str
    duration_ms: int


class Client:
    """Runs one loop in the background. A slow request does not delay the next one."""

    def __init__(self, loop: Loop, namespace: Path) -> None:
        self.loop = loop
        self.cancelled = threading.Event()
        # Entering a namespace changes the thread for good, so each loop has its own.
        thread = ThreadPoolExecutor(1)
        self.requests = thread.submit(self.run, namespace)
        thread.shutdown(wait=False)

    def results(self) -> list[tuple[str, int]]:
        """Waits for the loop. Returns each result with the number of successive requests that had it."""
        results = [request.result for request in self.requests.result()]
        return [(result, len(list(run))) for result, run in groupby(results)]

    def durations_ms(self) -> list[int | None]:
        """Waits for the loop. None stands for a request that failed."""
        return [request.duration_ms if request.result == "ok" else None for request in self.requests.result()]

    def request(self) -> Request:
        start = time.monotonic()
        url = urlsplit(self.loop.url)
        assert url.hostname
        ip = address(url.hostname) if HOST_NAME.fullmatch(url.hostname) else resolve(url.hostname)
        result = get(ip, url.port or 80, url.path) if ip else "no name"
        return Request(result, round(1000 * (time.monotonic() - start)))

    def run(self, namespace: Path) -> list[Request]:
        enter_network(namespace)
        start = time.monotonic()
        requests = []
        # The pool's threads inherit the namespace.
        with ThreadPoolExecutor(self.loop.requests) as pool:
            for number in range(self.loop.requests):
                if self.cancelled.wait(start + number / self.loop.rate - time.monotonic()):
                    break
                requests.append(pool.submit(self.request))
        return [request.result() for request in requests]
