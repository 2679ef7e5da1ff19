"""The two ways to verify a certificate: the QR code of its public page, and the link that holds its offline proof."""

import base64
import zlib
from collections.abc import Sequence

import segno
from markupsafe import Markup

from services.portal.client.certificates import LogKey

OFFLINE_PAGE = "/pages/certificate.html"
MAX_FRAGMENT_LENGTH = 8000
"""The limit of the offline page, which also applies to the copies that people have saved."""

RAW_DEFLATE = -15


def qr_code(url: str) -> Markup:
    """Draw a QR code as SVG. The page must leave a blank margin around it."""
    svg = segno.make_qr(url, error="m").svg_inline(omitsize=True, border=0)
    return Markup(svg)  # noqa: S704 - the picture contains no text


def offline_link(original: str, keys: Sequence[LogKey], proof: str) -> str:
    """Return the address at which ``static/certificate.html`` verifies the certificate ``original``.

    The certificate, the log's keys and the proof are in the fragment, which browsers do not send to the server.
    Printed certificates have such an address in their QR code, so its format must not change.
    """
    fragment = _pack(original, keys, proof)
    if len(fragment) > MAX_FRAGMENT_LENGTH:
        # With very many witnesses, only the log's own signature fits. It is sufficient.
        fragment = _pack(original, [key for key in keys if not key.is_witness], proof)
    return f"{OFFLINE_PAGE}#{fragment}"


def _pack(original: str, keys: Sequence[LogKey], proof: str) -> str:
    """Compress the certificate, the keys that signed the proof, and the proof with their signatures.

    The lines before the proof's index are left out, because the page computes them from the certificate.
    """
    inclusion_path, _, signatures = proof[proof.index("\nindex ") + 1 :].rpartition("\n\n")
    signature_lines = {_signer_of(line): line for line in signatures.splitlines()}
    # A verifier has the form "name+key id+public key". Its first two parts identify the signer.
    verifiers = {tuple(key.verifier.split("+", 2)[:2]): key.verifier for key in keys}
    signers = [signer for signer in signature_lines if signer in verifiers]

    lines = [
        original,
        *(verifiers[signer] for signer in signers),
        inclusion_path,
        "",
        *(signature_lines[signer] for signer in signers),
    ]
    compressor = zlib.compressobj(9, wbits=RAW_DEFLATE)
    packed = compressor.compress("\n".join([*lines, ""]).encode()) + compressor.flush()
    return base64.b32encode(packed).decode().rstrip("=")


def _signer_of(line: str) -> tuple[str, ...]:
    """Return the name and the id of the key that made a signature."""
    _, name, signature = line.split(" ")
    return name, base64.b64decode(signature)[:4].hex()
