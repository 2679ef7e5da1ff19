"""Reading a file that is sent as ``multipart/form-data``."""

import pytest
from fastapi import Request

from shared.http.approvals import as_pending
from shared.http.bodies import BodyRule, read_body
from shared.http.form_uploads import FORM_DATA, FORM_OVERHEAD_BYTES
from shared.http.problems import BodyTooLarge, MediaTypeUnsupported
from shared.kernel.errors import Refusal

CONTENT = b"--\x89PNG\r\n--Bound\r\n\r\n\0\r\n"
FORM = f"{FORM_DATA}; boundary=Boundary"
RULE = BodyRule(len(CONTENT), media_types=())
END = b"--Boundary--\r\n"


def part(options: str = 'name="f"; filename="证据.png"', content: bytes = CONTENT) -> bytes:
    head = f"--Boundary\r\nContent-Disposition: form-data; {options}\r\n\r\n"
    return head.encode() + content + b"\r\n"


def request_with(body: bytes, content_type: str = FORM, chunk_size: int = 4096) -> Request:
    chunks = (body[start : start + chunk_size] for start in range(0, len(body), chunk_size))

    async def receive():
        chunk = next(chunks, b"")
        return {"type": "http.request", "body": chunk, "more_body": bool(chunk)}

    headers = [(b"content-type", content_type.encode()), (b"content-length", b"%d" % len(body))]
    return Request({"type": "http", "path": "/", "headers": headers}, receive)


async def body_of(request: Request, rule: BodyRule = RULE) -> bytes:
    async with read_body(request, rule, None) as read:
        return await read.body()


FORMS = {
    "only the file": part(),
    "text fields": part('name="a"') + part() + part('name="b"'),
    "a blank file input": part('name="g"; filename=""', b"") + part(),
    "an empty file name": part('name="f"; filename=""'),
    "an encoded file name": part("name=f; filename*=utf-8''%E8%AF%81"),
}


@pytest.mark.parametrize("name", FORMS)
async def test_a_file_of_the_largest_size_is_read_however_the_body_is_split(name: str) -> None:
    for chunk_size in (1, 2, 7, 4096):
        assert await body_of(request_with(FORMS[name] + END, chunk_size=chunk_size)) == CONTENT


@pytest.mark.parametrize(
    ("body", "content_type", "code"),
    [
        (END, FORM, "no_file"),
        (part('name="f"') + END, FORM, "no_file"),
        (part() + part() + END, FORM, "several_files"),
        (part(content=b"") + part() + END, FORM, "several_files"),
        (part(), FORM, "malformed_form"),
        (CONTENT, FORM, "malformed_form"),
        (part() + END, FORM + "y" * 300, "malformed_form"),
        (part() + END, FORM_DATA, "boundary_missing"),
        (part("filename=a\r\nContent-Transfer-Encoding: base64") + END, FORM, "encoded_part"),
    ],
)
async def test_a_form_needs_exactly_one_whole_file(
    body: bytes, content_type: str, code: str
) -> None:
    with pytest.raises(Refusal) as raised:
        await body_of(request_with(body, content_type), BodyRule(media_types=()))
    assert raised.value.errors == [{"pointer": "", "code": code}]


async def test_the_file_and_the_rest_of_the_form_have_separate_limits() -> None:
    with pytest.raises(BodyTooLarge):
        await body_of(request_with(part(content=CONTENT + b"x") + END))

    long_text = part('name="a"', bytes(FORM_OVERHEAD_BYTES)) + part() + END
    with pytest.raises(BodyTooLarge):
        await body_of(request_with(long_text), BodyRule(1024 * 1024, media_types=()))


async def test_the_media_type_of_the_file_is_checked() -> None:
    form = part("filename=a\r\nContent-Type: Text/CSV; charset=gbk") + END
    assert await body_of(request_with(form), BodyRule(media_types=("text/csv",))) == CONTENT
    with pytest.raises(MediaTypeUnsupported):
        await body_of(request_with(form), BodyRule(media_types=("image/png",)))


async def test_other_bodies_are_not_unwrapped() -> None:
    assert await body_of(request_with(CONTENT, FORM_DATA)) == CONTENT

    form = part("filename=a\r\nContent-Type: application/json", b"{}") + END
    saved_page = request_with(form, "multipart/related; boundary=Boundary")
    assert await body_of(saved_page, BodyRule(media_types=())) == form
    assert await body_of(request_with(form), BodyRule(media_types=(), raw=True)) == form
    with pytest.raises(MediaTypeUnsupported):
        await body_of(request_with(form), BodyRule())


@pytest.mark.parametrize("spooled", [False, True])
async def test_a_form_is_stored_for_approval_like_the_plain_file(spooled: bool) -> None:
    rule = BodyRule(media_types=(), spooled=spooled)
    stored = []
    for request in (request_with(part() + END), request_with(CONTENT, "application/octet-stream")):
        async with read_body(request, rule, None) as read:
            stored.append(await as_pending(read, "upload", rule))
    assert stored[0] == stored[1]
