"""HTTP/2 requests by libcurl. Starting the curl program would cost more than the request."""

import ctypes
import functools
from collections.abc import Mapping
from ctypes import CFUNCTYPE, c_char_p, c_long, c_size_t, c_void_p
from typing import Any

# The numbers of CURLOPT_* in curl.h.
OPTIONS = {"TIMEOUT": 13, "NOBODY": 44, "POSTFIELDSIZE": 60, "HTTP_VERSION": 84, "NOSIGNAL": 99,
           "PATH_AS_IS": 234, "URL": 10002, "PROXY": 10004, "POSTFIELDS": 10015,
           "HTTPHEADER": 10023, "CUSTOMREQUEST": 10036, "WRITEFUNCTION": 20011,
           "HEADERFUNCTION": 20079}
HTTP2_PRIOR_KNOWLEDGE = 5
Receiver = CFUNCTYPE(c_size_t, c_void_p, c_size_t, c_size_t, c_void_p)


@functools.cache
def _library() -> ctypes.CDLL:
    curl = ctypes.CDLL("libcurl.so.4")
    curl.curl_easy_init.restype = curl.curl_slist_append.restype = c_void_p
    curl.curl_easy_strerror.restype = c_char_p
    return curl


def request(method: str, url: str, headers: Mapping[str, str], body: bytes,
            timeout_s: int) -> bytes:
    """Returns the response as `curl -i` prints it. Each request has its own connection."""
    curl, received = _library(), bytearray()

    def receive(data: int, size: int, count: int, _: int) -> int:
        received.extend(ctypes.string_at(data, size * count))
        return size * count

    fields = c_void_p()
    # "Name:" removes a default header, and "Name;" sends an empty one.
    for field in ("Accept:", *(f"{name}: {value}" if value else f"{name};"
                               for name, value in headers.items())):
        fields = c_void_p(curl.curl_slist_append(fields, field.encode()))
    options: dict[str, Any] = {
        "URL": url.encode(), "PROXY": b"", "HTTP_VERSION": HTTP2_PRIOR_KNOWLEDGE, "PATH_AS_IS": 1,
        "NOSIGNAL": 1, "TIMEOUT": timeout_s, "HTTPHEADER": fields,
        "CUSTOMREQUEST": method.encode(), "NOBODY": method == "HEAD",
        "HEADERFUNCTION": Receiver(receive), "WRITEFUNCTION": Receiver(receive)}
    if body:
        options |= {"POSTFIELDSIZE": len(body), "POSTFIELDS": body}
    handle = c_void_p(curl.curl_easy_init())
    try:
        for name, value in options.items():
            argument = c_long(value) if isinstance(value, int) else value
            assert curl.curl_easy_setopt(handle, OPTIONS[name], argument) == 0, name
        if code := curl.curl_easy_perform(handle):
            raise OSError(curl.curl_easy_strerror(code).decode())
    finally:
        curl.curl_easy_cleanup(handle)
        curl.curl_slist_free_all(fields)
    assert received.startswith(b"HTTP/2 "), received[:40]
    return bytes(received)
