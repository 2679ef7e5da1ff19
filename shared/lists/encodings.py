"""Detection of a CSV file's character encoding, such as UTF-8, UTF-16 or GB18030.

Almost any byte sequence is valid GB18030, so the only sign of a wrong guess is that the decoded characters are rare
ones.
"""

import codecs
import re

from shared.lists.limits import ListUnreadable

UNCLEAR_ENCODING = "unclear encoding, perhaps Big5 or Windows-1252: save the list as CSV UTF-8"

NO_ENCODING = "neither UTF-8 nor GB18030"

UNSUPPORTED_SIGNATURES = {
    b"%PDF": "a PDF: save the list as XLSX or CSV",
    **dict.fromkeys(
        (b"<", b"\xff\xfe<\0", b"MIME-Version:"),
        "a web page or XML: open it in a spreadsheet program and save it as XLSX",
    ),
}
"""The leading bytes of unsupported file formats, with the error reason for each.

People mistake such files for member lists, because some programs give all of them the extension ``.xls``.
"""

SAMPLE_BYTES = 1_000_000
_COMMON_LEAD_BYTES = {
    "gb2312": bytes([*range(0xA1, 0xAA), *range(0xB0, 0xD8)]),
    "big5": bytes(range(0xA1, 0xC7)),
}
"""The lead bytes of the commonly used characters in GB2312 and Big5. Rare characters have higher lead bytes."""

_WESTERN_PUNCTUATION = "\xa0\xad–—‘’“”•…".encode("cp1252")
"""The Windows-1252 bytes of common Western punctuation.

A file with no other non-ASCII bytes is an English list in Windows-1252, because no ordinary Chinese text consists only
of these bytes.
"""
_NON_ASCII_RUN = re.compile(rb"[\x80-\xff]+")


def detect_encoding(data: bytes) -> str:
    """Detect the encoding of a CSV file and return the name of its Python codec.

    UTF-8 and UTF-16 (with or without a byte order mark) and GB18030 are supported, as is Windows-1252 if only
    punctuation is non-ASCII. Raises ``ListUnreadable`` for any other encoding, and for other file formats such as
    PDF.
    """
    for signature, reason in UNSUPPORTED_SIGNATURES.items():
        if data[:SAMPLE_BYTES].removeprefix(codecs.BOM_UTF8).lstrip().startswith(signature):
            raise ListUnreadable(reason)

    for encoding in _candidate_encodings(data):
        try:
            _check_decodable(data, encoding)
        except UnicodeDecodeError:
            continue
        if encoding == "gb18030" and is_likely_other_encoding(data):
            raise ListUnreadable(UNCLEAR_ENCODING)
        return encoding
    raise ListUnreadable(NO_ENCODING)


def _check_decodable(data: bytes, encoding: str) -> None:
    """Raise ``UnicodeDecodeError`` if ``data`` is not valid in ``encoding``.

    The data is decoded in blocks, because the whole text can take four times as much memory as the file.
    """
    decoder = codecs.getincrementaldecoder(encoding)()
    for start in range(0, len(data), SAMPLE_BYTES):
        decoder.decode(data[start : start + SAMPLE_BYTES], final=start + SAMPLE_BYTES >= len(data))


def _candidate_encodings(data: bytes) -> tuple[str, ...]:
    """Return the encodings to try for ``data``, the most likely first."""
    if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return ("utf-16",)

    # In UTF-16, every delimiter and line break contains a null byte. Text in other encodings has none.
    if b"\0" in data[:SAMPLE_BYTES]:
        is_little_endian = data[1:SAMPLE_BYTES:2].count(0) > data[:SAMPLE_BYTES:2].count(0)
        return ("utf-16-le" if is_little_endian else "utf-16-be",)

    if not data.translate(None, bytes(range(0x80)) + _WESTERN_PUNCTUATION):
        return ("cp1252",)
    return ("utf-8-sig", "gb18030")


def is_likely_other_encoding(data: bytes) -> bool:
    """Check whether ``data``, although valid GB18030, is more likely to be Big5 or Windows-1252."""
    sample = data[:SAMPLE_BYTES]
    if _common_share(sample, "gb18030", "gb2312") < _common_share(sample, "big5hkscs", "big5"):
        return True

    # In Latin script, accented letters are isolated non-ASCII bytes. A Chinese word has at least four such bytes in a
    # row.
    run_lengths = {len(run) for run in _NON_ASCII_RUN.findall(sample)}
    return 1 in run_lengths and max(run_lengths) <= 2


def _common_share(sample: bytes, encoding: str, charset: str) -> float:
    """Decode ``sample`` with ``encoding`` and return the fraction of its non-ASCII characters that are commonly
    used.
    """
    text = re.sub("[\0-\x7f]", "", sample.decode(encoding, "replace"))
    first_bytes = text.encode(charset, "ignore")[::2]
    common = len(first_bytes) - len(first_bytes.translate(None, _COMMON_LEAD_BYTES[charset]))
    return common / len(text) if text else 1.0
