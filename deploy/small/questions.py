"""The questions of the installer. Each tries out its answers, and returns the settings that follow from them."""

import secrets
import sys
import time
from collections.abc import Callable, Mapping
from urllib.parse import urlsplit

from deploy.small import answers, mail
from deploy.small.asking import ask, ask_secret
from deploy.small.officers import known
from deploy.small.place import Place, key_of
from deploy.small.settings import OFFICERS
from deploy.small.system import Stop, run, say, show
from shared.settings import officers_in

Settings = Mapping[str, str]
Question = Callable[[Settings], Settings]

CLEAR_SCREEN = "\033[H\033[2J\033[3J"


def address(present: Settings) -> Settings:
    """The public address."""
    host = ask(
        "本系统使用哪个域名？例如 gongyue.association.cn",
        "Which host name leads to this server? For example gongyue.association.cn",
        answers.host_name,
        urlsplit(present.get("GONGYUE_PUBLIC_URL", "")).hostname or "",
    )
    return {"GONGYUE_PUBLIC_URL": f"https://{host}"}


def officers_and_mail(present: Settings) -> Settings:
    """The first officers and the mail account, until an e-mail has reached the first officer."""
    while True:
        named = _first_officers()
        if account := _tried_mail_account({**present, **named}):
            return {**named, **account}


def _first_officers() -> Settings:
    first = ask(
        "您的电子邮箱？您用它登录；服务器有问题时，也通知这个邮箱。",
        "Your e-mail address? You sign in with it, and hear there if the server has a problem.",
        answers.address,
    )

    def another(typed: str) -> str:
        if typed and answers.address(typed) == first:
            raise Stop("须是另一个人的邮箱。", "It must be that of another person.")
        return typed and f", {answers.address(typed)} secretary registrar"

    second = ask(
        "第二位工作人员的电子邮箱？重要事项须两人确认。暂时没有，请直接按回车。",
        "The address of a second officer? Important acts need two people. Press Enter if there is none yet.",
        another,
    )
    return {OFFICERS: f"{first} secretary registrar operator{second}"}


def mail_account(present: Settings) -> Settings:
    """Another mail account."""
    while not (account := _tried_mail_account(present)):
        pass
    return account


def _tried_mail_account(present: Settings) -> Settings | None:
    sender = ask(
        "系统用哪个邮箱发信？", "From which address does Gongyue send e-mail?", answers.address
    )
    host, port = ask(
        "该邮箱的发信（SMTP）服务器？可在邮箱的帮助页面查到。",
        "Its server for outgoing mail (SMTP)? The help pages of your mail provider name it.",
        lambda typed: answers.server(typed, 465),
    )
    login = ask("该邮箱的登录名？", "The name with which it signs in there?", str, sender)
    password = ask_secret(
        "它的密码？QQ、网易等邮箱请输入“授权码”。",
        "Its password? Many providers have a special one for programs.",
    )
    account = {
        "NOTIFICATIONS_SMTP_URL": answers.mail_url(host, port, login, password),
        "NOTIFICATIONS_MAIL_FROM": sender,
    }
    number = f"{secrets.randbelow(10**6):06}"
    try:
        mail.tell_operators(
            {**present, **account},
            f"{number} 公约系统测试邮件 · Test e-mail of Gongyue",
            f"请在安装程序中输入：{number}\nType this into the installer: {number}",
        )
    except Stop as error:
        show(f"\n{error}")
        return None

    def has_arrived(typed: str) -> bool:
        if typed and answers.plain(typed) != number:
            raise Stop("数字不对。", "This is another number.")
        return bool(typed)

    to = ", ".join(mail.operators(present, known()))
    is_right = ask(
        f"已向 {to} 发出邮件，请输入其中的六位数字。垃圾邮件中也没有，请直接按回车。",
        f"An e-mail has left for {to}. Type its number. If it is not even among the spam, press Enter.",
        has_arrived,
    )
    return account if is_right else None


def backups(_: Settings) -> Settings:
    """The place that keeps the backups."""
    while True:
        server = ask(
            "每晚的备份发往哪台 SFTP 服务器（如 NAS、另一家云服务商）？暂时没有，请输入 no。",
            "Which SFTP server gets the backup each night, such as a NAS or another provider? Type no if there is none yet.",
            lambda typed: (
                None if answers.plain(typed) in ("no", "否") else answers.server(typed, 22)
            ),
        )
        if server is None:
            return {"SFTP_HOST": ""}
        try:
            return _tried_place(*server).settings()
        except Stop as error:
            show(f"\n{error}")


def _tried_place(host: str, port: int) -> Place:
    key, fingerprint = key_of(host, port)
    say(f"它的指纹：{fingerprint}", "Backups go only to the server with this fingerprint.")
    account = ask("该服务器上的账号？", "Your account there?", str)
    password = ask_secret("它的密码？", "Its password?")
    folder = ask("存放在哪个文件夹？", "In which folder?", str, "gongyue")
    place = Place(host, str(port), key, account, password, folder)
    place.try_out()
    return place


def password(present: Settings) -> Settings:
    """A new password for the backups. The server keeps only the public key, which cannot open them."""
    secret = run("age-keygen").splitlines()[-1]

    def is_right(typed: str) -> bool:
        if typed and answers.secret_of(typed) != secret:
            raise Stop("与密码不符。", "This is not the password.")
        return bool(typed)

    while True:
        _show_sheet(secret, Place.of(present))
        if ask(
            "请照纸上的记录，输入整个密码。想再看一遍，请直接按回车。",
            "Type the whole password from your sheet. Press Enter to see it again.",
            is_right,
        ):
            _clear_screen()
            return {"BACKUP_PUBLIC_KEY": run("age-keygen", "-y", given=secret)}


def _show_sheet(secret: str, place: Place | None) -> None:
    say(
        "\n下面是备份的密码，今后不再显示。请抄写或复制后打印两份，分开保管。没有它，任何人都打不开备份。",
        "This is the password of the backups. It is shown only once. Write it down or print it, twice, and keep the sheets"
        " apart. Nobody can open a backup without it.",
    )
    show(f"\n    {' '.join(answers.in_groups(secret))}\n\n    {time.strftime('%Y-%m-%d')}")
    if place:
        show(f"    SFTP: {place.host}:{place.port}, {place.account}, {place.folder}")
    ask("记好后请按回车。", "Press Enter when you have it.", str)
    _clear_screen()


def _clear_screen() -> None:
    if sys.stdout.isatty():
        show(CLEAR_SCREEN)


def upgrades(_: Settings) -> Settings:
    """Whether new releases install themselves."""
    is_wanted = ask(
        "是否在夜间自动安装新版本？新版本不能启动时，旧版本继续运行。",
        "Shall new releases install themselves at night? If one does not start, the old one runs on.",
        answers.is_yes,
        "yes",
    )
    return {"UPGRADE_AT_NIGHT": "yes" if is_wanted else "no"}


def officers(present: Settings) -> Settings:
    """The officers of the setting, with their roles. Those whom two officers appointed on the page stay."""

    def read(typed: str) -> str:
        named = answers.plain(typed).replace("、", ",")
        try:
            if officers_in(named):
                return named
        except ValueError as error:
            raise Stop("无法识别：", "This cannot be read:", error) from error
        raise Stop("至少须有一人。", "Name at least one person.")

    named = ask(
        "请列出设置中的全部工作人员，以逗号分隔：邮箱，后跟职责。删去的人即离任；在网页上任命的人不受影响。",
        "Name all officers of the settings, separated by commas: the address, and then the roles."
        " Whom you remove is out. Those who were appointed on the page stay.",
        read,
        present.get(OFFICERS, ""),
    )
    return {OFFICERS: named}


def authority(present: Settings) -> Settings:
    """The key of the supervising authority. Former keys stay, because they open the answers to earlier complaints."""
    key = ask(
        "主管部门发来的密钥？",
        "The key that the supervising authority has sent?",
        answers.authority_key,
    )
    former = present.get("CASES_AUTHORITY_KEY", "").split(",")
    return {"CASES_AUTHORITY_KEY": ",".join(dict.fromkeys(filter(None, [key, *former])))}
