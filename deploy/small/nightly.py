"""What the server does about new releases at night: install them, or tell the operators that they are available."""

from collections.abc import Iterator
from contextlib import contextmanager

from deploy.small import folders, mail, releases, settings
from deploy.small.system import Stop, show

ANNOUNCED_FILE = folders.HOME / "announced"
"""File with the last e-mail about a new release, so that it is sent only once."""


def handle_new_release() -> None:
    """Install or announce the newest release, as the upgrade policy says. Raises ``Stop`` if an upgrade fails."""
    releases.forget_errors()
    with _reporting_failure():
        releases.finish_interrupted_switch()

    if releases.policy().is_automatic:
        _upgrade()
        return

    try:
        _announce()
    except (Stop, OSError) as error:
        # Not an alarm, because the server may have no access to the repository.
        show(str(error))
        releases.LOOKUP_ERROR_FILE.write_text(str(error))


def notes() -> list[Stop]:
    """Return what ``check`` says about upgrades without failing."""
    if not releases.LOOKUP_ERROR_FILE.exists():
        return []
    return [
        Stop(
            "注意：昨夜未能检查或通知新版本。",
            "Note: last night's check for a new release has failed.",
            releases.LOOKUP_ERROR_FILE.read_text(),
        )
    ]


@contextmanager
def _reporting_failure() -> Iterator[None]:
    """Tell the operators, now and in the morning, if the block fails."""
    try:
        yield
    except (Stop, OSError) as error:
        mail.try_to_notify_operators("公约系统未能升级 · Gongyue was not upgraded", str(error))
        releases.UPGRADE_ERROR_FILE.write_text(str(error))
        raise


def _upgrade() -> None:
    """Install a new release, if there is one, and e-mail the outcome to the operators."""
    with _reporting_failure():
        commit = _find_untried_release()
        if commit is None:
            return
        releases.upgrade(commit)

    name = folders.name_of(folders.CURRENT.resolve())
    text = (
        f"当前版本：{name}。如有问题，可运行以下命令回退：sudo gongyue-server back\n"
        f"The server is now running {name}. To roll back, run: sudo gongyue-server back"
    )
    mail.try_to_notify_operators("公约系统已升级 · Gongyue was upgraded", text)


def _announce() -> None:
    """E-mail the operators once about a new release, or about why it cannot be verified."""
    commit = _find_untried_release()
    if commit is None:
        return

    name = releases.REPOSITORY.name_of(commit)
    subject = "公约系统有新版本 · A new release of Gongyue is available"
    text = (
        f"新版本 {name} 已发布。如需安装，请在服务器上运行：sudo gongyue-server upgrade\n"
        f"Release {name} is available. To install it, run this on the server: sudo gongyue-server upgrade"
    )
    try:
        releases.verify(commit)
    except Stop as error:
        subject = "公约系统的新版本未通过验证 · A new release of Gongyue cannot be verified"
        text = str(error)

    if not ANNOUNCED_FILE.exists() or ANNOUNCED_FILE.read_text() != text:
        mail.notify_operators(settings.read(), subject, text)
        ANNOUNCED_FILE.write_text(text)


def _find_untried_release() -> str | None:
    commit = releases.find_newer_release()
    return None if commit is None or folders.was_abandoned(commit) else commit
