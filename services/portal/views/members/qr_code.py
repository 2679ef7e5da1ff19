"""The QR code on a certificate. It holds everything that ``static/certificate.html`` needs to verify it offline."""

import base64
import zlib
from collections.abc import Sequence
from typing import Any, NamedTuple

import segno
from markupsafe import Markup

from services.portal.client.certificates import LogKey

PAGE = "/pages/certificate.html"
RAW_DEFLATE = -15


class QrCode(NamedTuple):
    url: str
    svg: Markup


def qr_code(url: str, original: str, keys: Sequence[LogKey], proof: str) -> QrCode:
    """Encode the address of the verification page for the certificate at the API address ``url``.

    The certificate, the log's keys and the proof are in the fragment, which browsers do not send to the server.
    """
    page = f"{url.partition('/v1/')[0]}{PAGE}#"
    try:
        return _encode(page, _pack(original, keys, proof))
    except segno.DataOverflowError:
        # With long names and many witnesses, only the log's own signature fits. It is sufficient.
        own = [key for key in keys if not key.is_witness]
        return _encode(page, _pack(original, own, proof))


def _encode(page: str, fragment: str) -> QrCode:
    """The fragment is a separate segment, because capitals and digits take less space than other text."""
    segments: Any = [page, fragment]  # segno accepts a list, but its annotations do not say so
    svg = segno.make_qr(segments, error="l").svg_inline(omitsize=True, light="#fff")
    return QrCode(page + fragment, Markup(svg))  # noqa: S704 - the picture contains no text


def _pack(original: str, keys: Sequence[LogKey], proof: str) -> str:
    """Compress the certificate, the keys that signed the proof, and the proof with their signatures.

    The lines before the proof's index are left out, because the page computes them from the certificate.
    """
    path, _, signatures = proof[proof.index("\nindex ") + 1 :].rpartition("\n\n")
    signed = {_signer_of(line): line for line in signatures.splitlines()}
    verifiers = {tuple(key.verifier.split("+", 2)[:2]): key.verifier for key in keys}
    signers = [signer for signer in signed if signer in verifiers]
    lines = [original, *(verifiers[s] for s in signers), path, "", *(signed[s] for s in signers)]
    compressor = zlib.compressobj(9, wbits=RAW_DEFLATE)
    packed = compressor.compress("\n".join([*lines, ""]).encode()) + compressor.flush()
    return base64.b32encode(packed).decode().rstrip("=")


def _signer_of(line: str) -> tuple[str, ...]:
    """Return the name and the id of the key that made a signature."""
    _, name, signature = line.split(" ")
    return name, base64.b64decode(signature)[:4].hex()
