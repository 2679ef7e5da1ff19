"""Finds what is wrong with the server. Nobody watches metrics here, so the operator gets it by e-mail."""

import shutil
import socket
import ssl
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from urllib.parse import urlsplit

from deploy.small import backups, releases, settings
from deploy.small.system import BACKUPS, INSIDE, RELEASE, SERVICE, Stop, attempt

HOUR = 3600
BACKUP_HOURS = 24
FREE_BYTES = 2**30


def faults() -> list[Stop]:
    """All that is wrong."""
    present = settings.read()
    here = [*of_settings(settings.SUITE), *_of_backups(), *_of_upgrades(), *_of_disk()]
    return [*here, *(list(_of_caddy()) or of_certificate(present)), *of_suite(present)]


def of_settings(file: Path) -> Iterator[Stop]:
    """Whether systemd can read the settings in ``file``."""
    if not settings.is_plain(file):
        yield Stop(
            f"{file} 是按 Windows 的格式保存的，系统下次可能无法启动。请再输入一次安装的第三行。",
            f"{file} was saved in a format of Windows, so the next start can fail. Type the third line of the installation again.",
        )
    if numbers := ", ".join(map(str, settings.ambiguous_lines(file))):
        yield Stop(
            f"{file} 第 {numbers} 行：运行中的系统读到的值与自检读到的不同。请写成 名称='值'，不加 export，注释另起一行。",
            f"{file}, line {numbers}: the service reads another value than this check. Write NAME='value', without export, and"
            " with comments on lines of their own.",
        )


def _of_upgrades() -> Iterator[Stop]:
    if releases.FAULT.exists():
        yield Stop(
            "夜间升级失败。请再试一次：sudo gongyue-server upgrade",
            "The nightly upgrade has failed. Try again: sudo gongyue-server upgrade",
            releases.FAULT.read_text(),
        )


def _of_caddy() -> Iterator[Stop]:
    if attempt("systemctl", "is-active", "caddy").returncode:
        yield Stop(
            "网站服务器 Caddy 没有运行，网站打不开。请运行：sudo systemctl restart caddy",
            "The web server Caddy does not run, so the site is down. Run: sudo systemctl restart caddy",
        )


def _of_backups() -> Iterator[Stop]:
    sent = backups.SENT.stat().st_mtime if backups.SENT.exists() else 0
    if backups.FAULT.exists() or time.time() - sent > BACKUP_HOURS * HOUR:
        yield Stop(
            "最近一次备份未能发往别处。请再试一次：sudo gongyue-server backup",
            "The last backup has not left this server. Try again: sudo gongyue-server backup",
            backups.FAULT.read_text() if backups.FAULT.exists() else "",
        )


def _of_disk() -> Iterator[Stop]:
    """The next backup needs room twice, because it is also encrypted."""
    largest = max((file.stat().st_size for file in BACKUPS.glob("*.zip")), default=0)
    free = min(shutil.disk_usage(folder).free for folder in (BACKUPS.parent, "/var/lib/postgresql"))
    if free < FREE_BYTES + 2 * largest:
        yield Stop(
            f"磁盘仅剩 {free // 2**20} MB。请向服务商申请扩容。",
            f"The disk has only {free // 2**20} MB left. Ask your provider for a larger one.",
        )


def of_certificate(present: Mapping[str, str], seconds: int = 0) -> Iterator[Stop]:
    """Whether Caddy has a certificate, within ``seconds``. It gets one only if the Internet reaches it by its name."""
    host = urlsplit(present["GONGYUE_PUBLIC_URL"]).hostname or ""
    end = time.monotonic() + seconds
    while not (is_good := _has_certificate(host)) and time.monotonic() < end:
        time.sleep(2)
    if not is_good:
        yield Stop(
            f"{host} 还打不开，或其证书未能续期。请检查：域名是否指向本服务器，安全组是否开放 80 和 443 端口，是否已完成 ICP 备案。"
            "域名有误时：sudo gongyue-server change address",
            f"{host} has no certificate, or it was not renewed. Does the name lead to this server? Does the provider's"
            " firewall open the ports 80 and 443? In mainland China, is the ICP filing complete? If the name is wrong, run:"
            " sudo gongyue-server change address",
        )


def _has_certificate(host: str) -> bool:
    try:
        with (
            socket.create_connection(("127.0.0.1", 443), timeout=10) as plain,
            ssl.create_default_context().wrap_socket(plain, server_hostname=host) as connection,
        ):
            certificate = connection.getpeercert() or {}
    except OSError:
        return False
    first, last = (ssl.cert_time_to_seconds(str(certificate[n])) for n in ("notBefore", "notAfter"))
    # Caddy renews a certificate when a third of its time is left.
    return last - time.time() > (last - first) / 8


def of_suite(present: Mapping[str, str]) -> Iterator[Stop]:
    """What ``gongyue check`` finds, and whether the suite runs."""
    if attempt("systemctl", "is-active", "gongyue").returncode:
        yield Stop(
            "系统没有运行。请运行：sudo systemctl restart gongyue",
            "Gongyue does not run. Run: sudo systemctl restart gongyue",
        )
    command = (RELEASE / "gongyue", "check", "--gateway", INSIDE)
    checked = attempt(*command, account=SERVICE, settings=present)
    if checked.returncode:
        wrong = [line for line in checked.stdout.splitlines() if not line.startswith("✓")]
        yield Stop(
            "系统自检发现问题：",
            "The check of the suite has found:",
            "\n".join(wrong) or checked.stderr,
        )
