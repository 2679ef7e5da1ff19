"""The ``gongyue-server`` command, which manages a single-server installation."""

import os
import secrets
import signal
import sys
from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from deploy.command_help import CommandGroup
from deploy.small import (
    backups,
    checks,
    folders,
    going_back,
    mail,
    nightly,
    questions,
    releases,
    restoring,
    settings,
    standby,
    starting,
    taking_over,
)
from deploy.small.officers import load_officers
from deploy.small.settings import SERVER_ENV_FILE, SUITE_ENV_FILE
from deploy.small.system import KEYS, RELEASE, SERVICE, Stop, run, say, server_lock, show
from deploy.small.upgrade_policy import AT_NIGHT

app = typer.Typer(
    cls=CommandGroup,
    no_args_is_help=True,
    add_completion=False,
    help="Manage Gongyue on this server. 管理本服务器上的公约系统。",
    pretty_exceptions_enable=False,
)

CERTIFICATE_SECONDS = 60
FIRST_QUESTIONS = (
    (SUITE_ENV_FILE, "GONGYUE_PUBLIC_URL", questions.address),
    (SUITE_ENV_FILE, "NOTIFICATIONS_SMTP_URL", questions.officers_and_mail),
    (SERVER_ENV_FILE, "SFTP_HOST", questions.backups),
    (SERVER_ENV_FILE, "BACKUP_PUBLIC_KEY", questions.password),
    (SERVER_ENV_FILE, AT_NIGHT, questions.upgrades),
)
"""The installer's questions, as (settings file, setting that marks the question as answered, prompt function)."""

CHANGES = {
    "address": (SUITE_ENV_FILE, questions.address),
    "mail": (SUITE_ENV_FILE, questions.mail_account),
    "officers": (SUITE_ENV_FILE, questions.officers),
    "authority": (SUITE_ENV_FILE, questions.authority),
    "backups": (SERVER_ENV_FILE, questions.backups),
    "password": (SERVER_ENV_FILE, questions.password),
    "upgrades": (SERVER_ENV_FILE, questions.upgrades),
}
Topic = StrEnum("Topic", list(CHANGES))  # type: ignore[misc]


@app.command(hidden=True)
def install() -> None:
    """Ask the setup questions that are still unanswered, then start Gongyue.

    Each answer is saved immediately, so none is lost if the connection drops.
    """
    settings.write(
        {"SERVER_ID": secrets.token_hex(8), **settings.read(SERVER_ENV_FILE)}, SERVER_ENV_FILE
    )

    for file, name, question in FIRST_QUESTIONS:
        if name not in settings.read(file):
            settings.write({**settings.read(file), **question(settings.read(file))}, file)

    say("\n正在启动。", "Starting.")
    with server_lock():
        starting.start()
        try:
            backups.make_and_send()
        except Stop as error:  # Gongyue is usable even if the first backup fails
            show(f"\n{error}")

    current_settings = settings.read()
    _exit_on_errors(
        [
            *checks.check_certificate(current_settings, CERTIFICATE_SECONDS),
            *checks.check_suite(current_settings),
        ]
    )
    url = current_settings["GONGYUE_PUBLIC_URL"]
    say(f"\n完成。请打开 {url} 登录。", f"Done. Open {url} and sign in.")


@app.command(hidden=True)
def start() -> None:
    """Activate and start this release. Called by other releases during an upgrade or rollback."""
    starting.start()


@app.command()
def check(tell: Annotated[bool, typer.Option(hidden=True)] = False) -> None:
    """检查有无问题。 Check the server for problems."""
    load_officers()  # refresh the cached officers, in case PostgreSQL fails later
    errors = checks.find_problems()
    if errors and tell:
        mail.try_to_notify_operators(
            "公约系统需要处理 · Gongyue needs your attention", "\n\n".join(map(str, errors))
        )

    for note in nightly.notes():
        show(f"{note}\n")
    _exit_on_errors(errors)

    name = folders.name_of(RELEASE)
    say(f"一切正常。版本：{name}", f"All is well. Release: {name}")


@app.command()
def backup() -> None:
    """立即备份。 Create a backup now and upload it to the SFTP server."""
    with server_lock():
        file, sftp_folder = backups.make_and_send()
    say(
        f"已备份至 {file} 和 {sftp_folder.host}。",
        f"The backup was saved to {file} and uploaded to {sftp_folder.host}.",
    )


@app.command()
def restore(
    file: Annotated[
        Path | None,
        typer.Argument(
            exists=True, dir_okay=False, help="The backup file. Omit it to choose from a list."
        ),
    ] = None,
    env: Annotated[
        Path | None,
        typer.Option(exists=True, dir_okay=False, help="The .env file of a container deployment."),
    ] = None,
    sign_in: Annotated[
        Path | None,
        typer.Option(
            exists=True, dir_okay=False, help="The sign-in.tar file of a container deployment."
        ),
    ] = None,
    other_keys: Annotated[
        bool, typer.Option("--other-keys", help="Restore even if the backup's keys are lost.")
    ] = False,
    nothing_lost: Annotated[
        bool,
        typer.Option(
            "--nothing-lost", help="Nothing was entered after the backup, as in a planned move."
        ),
    ] = False,
) -> None:
    """从备份恢复。 Replace the current data with a backup."""
    flags = {"--other-keys": other_keys, "--nothing-lost": nothing_lost}
    restoring.restore(file, env, sign_in, [flag for flag, is_set in flags.items() if is_set])
    say("已恢复。", "The backup has been restored.")
    if standby.is_on():
        show(f"\n{standby.explanation()}")


@app.command()
def take_over() -> None:
    """结束待命，由本服务器接管。 End the standby: let this server send notices, run deadlines and upload backups."""
    taking_over.take_over()


@app.command()
def upgrade() -> None:
    """升级到最新版本。 Install the newest release."""
    with server_lock():
        releases.finish_interrupted_switch()
        if commit := releases.find_newer_release():
            say("正在升级，需要几分钟。", "Upgrading. This takes a few minutes.")
            releases.upgrade(commit)
        releases.forget_errors()
    name = folders.name_of(folders.CURRENT.resolve())
    say(f"正在运行最新版本：{name}", f"Running the newest release: {name}")


@app.command()
def back(
    yes: Annotated[
        bool,
        typer.Option(
            "--yes", help="Do not ask before restoring the backup from before the upgrade."
        ),
    ] = False,
) -> None:
    """退回上一个版本。如须恢复升级前的备份，会先询问。 Roll back to the previous release. It asks first if that needs the backup from before the upgrade."""
    name = folders.name_of(going_back.go_back(is_confirmed=yes))
    say(f"已回退到 {name}。", f"Rolled back to {name}.")


@app.command()
def change(topic: Topic) -> None:
    """更改设置。 Change a setting that was chosen during installation."""
    file, question = CHANGES[topic]
    changed_settings = question(settings.read(file))

    with server_lock():
        previous_settings = settings.read(file)
        settings.write({**previous_settings, **changed_settings}, file)
        try:
            if file == SUITE_ENV_FILE:
                starting.start()
        except Stop:
            settings.write(previous_settings, file)
            starting.start()
            raise

    say("已更改。", "The setting has been changed.")
    if question in (questions.backups, questions.password):
        # Make a backup in the new place, or with the new password, right away.
        backup()


@app.command()
def new_phone(address: str) -> None:
    """为丢失手机和备用码的工作人员重置身份验证器。 Reset 2FA for a staff member who has lost their phone and recovery codes."""
    with server_lock():
        run(
            RELEASE / "gongyue",
            "new-phone",
            "--key-file",
            KEYS / "issuer.json",
            "--",
            address,
            account=SERVICE,
            settings={},
        )
    say(
        f"请通知 {address} 立即登录并设置身份验证器。设置完成前，仅凭邮件验证码即可登录。",
        f"Ask {address} to sign in now and set up an authenticator app. Until then, the e-mailed code alone"
        " is enough to sign in.",
    )


@app.command(hidden=True)
def night() -> None:
    """Run the nightly job: create a backup, then install or announce a new release.

    Failures are reported by the morning health check.
    """
    with server_lock():
        try:
            backups.make_and_send()
        except (Stop, OSError) as error:
            show(str(error))
        nightly.handle_new_release()


def _exit_on_errors(errors: list[Stop]) -> None:
    if errors:
        sys.exit("".join(f"\n{error}\n" for error in errors))


def main() -> None:
    """Run the ``gongyue-server`` command. Everything except ``--help`` requires root."""
    if os.geteuid() != 0 and "--help" not in sys.argv:
        sys.exit("请用 sudo 运行。 Run this with sudo.")

    os.umask(0o022)
    # An upgrade or restore must not be aborted halfway because the terminal disconnects.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, signal.default_int_handler)

    try:
        app(prog_name="gongyue-server")
    except (Stop, OSError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
