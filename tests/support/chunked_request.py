"""A Starlette request whose body arrives in chunks."""

from starlette.requests import Request


def chunked_request(body: bytes, content_type: str, chunk_size: int = 4096) -> Request:
    chunks = (body[start : start + chunk_size] for start in range(0, len(body), chunk_size))

    async def receive():
        chunk = next(chunks, b"")
        return {"type": "http.request", "body": chunk, "more_body": bool(chunk)}

    headers = [(b"content-type", content_type.encode()), (b"content-length", b"%d" % len(body))]
    return Request({"type": "http", "path": "/", "headers": headers}, receive)
