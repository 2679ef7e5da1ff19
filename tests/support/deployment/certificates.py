"""A certificate authority for tests, which issues valid and invalid server certificates."""

import ssl
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from ipaddress import ip_address
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric.ec import (
    SECP256R1,
    EllipticCurvePrivateKey,
    generate_private_key,
)
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import NameOID

DAY = timedelta(days=1)


@dataclass(frozen=True, slots=True)
class Authority:
    """A certificate authority that the test's client trusts. It writes server certificates to ``folder``."""

    folder: Path
    key: EllipticCurvePrivateKey
    certificate: x509.Certificate
    now: datetime

    def client_context(self) -> ssl.SSLContext:
        """Return a client SSL context that trusts only this certificate authority."""
        context = ssl.create_default_context(cadata=pem(self.certificate))
        context.minimum_version = ssl.TLSVersion.TLSv1_2  # Debian's Python leaves it unset
        return context

    def server_context(
        self, host: str, *, expired: bool = False, self_signed: bool = False
    ) -> ssl.SSLContext:
        """Return a server SSL context with a new certificate for ``host``."""
        key = generate_private_key(SECP256R1())
        signer, issuer = (key, _name(host)) if self_signed else (self.key, self.certificate.subject)
        ends = self.now - DAY if expired else self.now + DAY
        certificate = (
            _builder(host, issuer, key, ends - 3 * DAY, ends)
            .add_extension(x509.SubjectAlternativeName([_alternative_name(host)]), critical=False)
            .add_extension(
                x509.AuthorityKeyIdentifier.from_issuer_public_key(signer.public_key()),
                critical=False,
            )
            .sign(signer, hashes.SHA256())
        )
        file = self.folder / "server.pem"
        private = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
        file.write_bytes(private + pem(certificate).encode())
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(file)
        return context


def authority(folder: Path) -> Authority:
    """Create a certificate authority that is valid from yesterday for a year."""
    now = datetime.now(UTC)  # noqa: TID251 - TLS checks the system clock
    key = generate_private_key(SECP256R1())
    name = _name("authority of the tests")
    signs_certificates = x509.KeyUsage(False, False, False, False, False, True, True, False, False)
    # Caddy creates an intermediate CA under this one, and Python 3.13 and later require these extensions.
    certificate = (
        _builder("authority of the tests", name, key, now - DAY, now + 365 * DAY)
        .add_extension(x509.BasicConstraints(ca=True, path_length=1), critical=True)
        .add_extension(signs_certificates, critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
        .sign(key, hashes.SHA256())
    )
    return Authority(folder, key, certificate, now)


def _builder(
    subject: str, issuer: x509.Name, key: EllipticCurvePrivateKey, begins: datetime, ends: datetime
) -> x509.CertificateBuilder:
    return (
        x509.CertificateBuilder()
        .subject_name(_name(subject))
        .issuer_name(issuer)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(begins)
        .not_valid_after(ends)
    )


def _alternative_name(host: str) -> x509.GeneralName:
    try:
        return x509.IPAddress(ip_address(host))
    except ValueError:
        return x509.DNSName(host)


def _name(common: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, common)])


def pem(certificate: x509.Certificate) -> str:
    return certificate.public_bytes(Encoding.PEM).decode()
