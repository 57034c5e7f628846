"""Keeps a watch open, and gives up bursts of puts on the same connection. Both requests are given in hexadecimal."""
import os
import sys
import time
from pathlib import Path
from typing import Iterator

import grpc

WATCH_ENDED = 3
TIMEOUT_SECONDS = 600
DEADLINES_SECONDS = (0.0005, 0.002, 0.01, 0.05)


def open_stream(request: bytes) -> Iterator[bytes]:
    yield request
    time.sleep(TIMEOUT_SECONDS)


def main(endpoint: str, authority: str, token: str, watch_request: str, put_request: str) -> int:
    channel = grpc.secure_channel(endpoint, grpc.ssl_channel_credentials(Path(authority).read_bytes()), [("grpc.enable_http_proxy", 0)])
    login = [("token", token)]
    watch = channel.stream_stream("/etcdserverpb.Watch/Watch")(open_stream(bytes.fromhex(watch_request)), TIMEOUT_SECONDS, login, wait_for_ready=True)
    put = channel.unary_unary("/etcdserverpb.KV/Put")
    try:
        next(watch)
    except grpc.RpcError as error:
        print(f"was not created: {error}", flush=True)
        return WATCH_ENDED
    for _ in range(4):
        for call in [put.future(bytes.fromhex(put_request), deadline, login) for deadline in DEADLINES_SECONDS * 60]:
            call.exception()
        time.sleep(0.3)
    if watch.done():
        print(f"has ended: {watch.code()} {watch.details()}", flush=True)
        return WATCH_ENDED
    return 0


# An orderly exit would wait for the thread of the open stream.
os._exit(main(*sys.argv[1:]))
