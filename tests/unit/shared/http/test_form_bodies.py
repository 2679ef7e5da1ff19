"""Reading a file that is sent as ``multipart/form-data``."""

import pytest
from fastapi import Request

from shared.http.bodies.form_uploads import FORM_DATA, FORM_OVERHEAD_BYTES
from shared.http.bodies.reading import BodyRule, read_body
from shared.http.errors.problems import BodyTooLarge, MediaTypeUnsupported
from shared.http.writes.approvals import as_pending
from shared.kernel.errors import Refusal
from tests.support.chunked_request import chunked_request

CONTENT = b"--\x89PNG\r\n--Bound\r\n\r\n\0\r\n"
FORM = f"{FORM_DATA}; boundary=Boundary"
RULE = BodyRule(len(CONTENT), media_types=())
ANY_FILE = BodyRule(1024 * 1024, media_types=())
END = b"--Boundary--\r\n"
DOTNET_FORM = (
    b"--Boundary\r\nContent-Type: image/png\r\n"
    b"Content-Disposition: form-data; name=file; filename=a.png\r\n\r\n" + CONTENT + b"\r\n" + END
)


def part(options: str = 'name="f"; filename="证据.png"', content: bytes = CONTENT) -> bytes:
    head = f"--Boundary\r\nContent-Disposition: form-data; {options}\r\n\r\n"
    return head.encode() + content + b"\r\n"


def request_with(body: bytes, content_type: str = FORM, chunk_size: int = 4096) -> Request:
    return chunked_request(body, content_type, chunk_size)


async def body_of(request: Request, rule: BodyRule = RULE) -> bytes:
    async with read_body(request, rule, None) as read:
        return await read.body()


FORMS = {
    "only the file": part(),
    "a preamble": b"This is a message in MIME format.\r\n" + part(),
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
        (part('name="f"', bytes(3 * FORM_OVERHEAD_BYTES)) + END, FORM, "no_file"),
        (part() + END, f"{FORM_DATA}; boundary=Another", "malformed_form"),
        (part() + END, FORM + "y" * 300, "malformed_form"),
        (part() + END, FORM_DATA, "boundary_missing"),
        (DOTNET_FORM, FORM_DATA, "boundary_missing"),
        (part("filename=a\r\nContent-Transfer-Encoding: base64") + END, FORM, "encoded_part"),
    ],
)
async def test_a_form_needs_exactly_one_whole_file(
    body: bytes, content_type: str, code: str
) -> None:
    with pytest.raises(Refusal) as raised:
        await body_of(request_with(body, content_type), ANY_FILE)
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


@pytest.mark.parametrize("content_type", [FORM_DATA, FORM, f"{FORM_DATA}; boundary=x"])
@pytest.mark.parametrize("content", [CONTENT, CONTENT * 10_000], ids=["small", "large"])
async def test_a_plain_file_that_is_labelled_as_a_form_is_unchanged(content_type, content):
    assert await body_of(request_with(content, content_type), ANY_FILE) == content


@pytest.mark.parametrize("form", [part() + END, DOTNET_FORM], ids=["browser", ".NET"])
@pytest.mark.parametrize("spooled", [False, True])
@pytest.mark.parametrize(
    "content_type",
    ["multipart/mixed; boundary=Boundary", "application/octet-stream", "application/json", ""],
)
async def test_a_form_under_another_label_is_refused(form, spooled, content_type):
    request = request_with(form, content_type, chunk_size=7)

    with pytest.raises(Refusal) as raised:
        await body_of(request, BodyRule(media_types=(), spooled=spooled))

    assert raised.value.errors == [{"pointer": "", "code": "mislabelled_form"}]


@pytest.mark.parametrize(
    ("body", "content_type"),
    [
        (part() + END, "message/rfc822"),
        (b"--Boundary\r\nContent-Type: text/plain\r\n\r\nHello\r\n" + END, "multipart/mixed"),
        (b"POST / HTTP/1.1\r\n\r\n" + part() + END, "text/plain"),
    ],
    ids=["an e-mail", "parts that are no form", "a text that quotes a form"],
)
async def test_a_file_that_resembles_a_form_is_unchanged(body, content_type):
    assert await body_of(request_with(body, content_type), ANY_FILE) == body


async def test_a_raw_route_takes_a_form_under_any_label():
    request = request_with(part() + END, "multipart/mixed; boundary=Boundary")

    assert await body_of(request, BodyRule(media_types=(), raw=True)) == part() + END


async def test_other_bodies_are_not_unwrapped() -> None:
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
