"""Opens one stream for each watch request, which is given in hexadecimal, and then suspends itself as Ctrl-Z would."""
import os
import signal
import sys
import time
from pathlib import Path
from typing import Iterator

import grpc

TIMEOUT_SECONDS = 600


def open_stream(request: bytes) -> Iterator[bytes]:
    yield request
    time.sleep(TIMEOUT_SECONDS)


def main(url: str, authority: str, token: str, *requests: str) -> None:
    scheme, endpoint = url.split("://")
    options = [("grpc.enable_http_proxy", 0), ("grpc.max_receive_message_length", -1)]
    if scheme == "https":
        channel = grpc.secure_channel(endpoint, grpc.ssl_channel_credentials(Path(authority).read_bytes()), options)
    else:
        channel = grpc.insecure_channel(endpoint, options)
    watch = channel.stream_stream("/etcdserverpb.Watch/Watch")
    streams = [watch(open_stream(bytes.fromhex(request)), TIMEOUT_SECONDS, [("token", token)]) for request in requests]
    for stream in streams:
        next(stream)
    print("created", flush=True)
    os.kill(os.getpid(), signal.SIGSTOP)


try:
    main(*sys.argv[1:])
except grpc.RpcError as error:
    print(f"a watch was not created: {error}", file=sys.stderr, flush=True)
# An orderly exit would wait for the threads of the open streams.
os._exit(1)
