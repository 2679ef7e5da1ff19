"""Implements ``gongyue-server take-over``, which ends the standby."""

from deploy.small import answers, backups, settings, standby, starting
from deploy.small.prompts import ask
from deploy.small.system import Stop, say, server_lock, show


def take_over() -> None:
    """Ask the operator, and restart Gongyue with its notices and deadlines. Raises ``Stop`` on failure."""
    if not standby.is_on():
        say("本服务器未处于待命状态。", "This server is not on standby.")
        return

    standby.require_own_address(settings.read()["GONGYUE_PUBLIC_URL"])
    if not ask(
        "本服务器将按现有的数据向成员单位发送消息、计票。另一台服务器须已关闭；如其中有较新的内容，请先恢复其最新的备份。是否继续？",
        "This server will send notices to members and count ballots, with the data that it has now. The other server"
        " must be switched off. If it has later entries, restore its newest backup first. Go on?",
        answers.is_yes,
    ):
        raise Stop("未作任何更改。", "Nothing was changed.")

    with server_lock():
        standby.MARKER.unlink(missing_ok=True)
        starting.start()
        try:
            backups.make_and_send()
        except (Stop, OSError) as error:  # the morning check reports it
            show(str(error))

    standby.require_off()  # the service has asked its address again
    say("本服务器已接管。", "This server has taken over.")
