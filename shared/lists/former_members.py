"""Recognizes the words with which a list says that an organization is no longer a member, or may not be one.

The API rejects a row that has ``LEFT``, so that needs a text in which every word is known. Anything else is ``UNCLEAR``.
"""

import re
from collections.abc import Callable
from enum import Enum
from functools import lru_cache, partial

from shared.kernel.names import normalize_pasted

MAX_EXAMINED_LENGTH = 200


class MembershipHint(Enum):
    """What a text says about a membership."""

    LEFT = "left"
    UNCLEAR = "unclear"


_NOTHING = ("无", "暂无")
_PUNCTUATION = str.maketrans("，；）", ",;)")
_ENDED = (
    "退会|退會|退出|退盟|脱会|离会|注销|註銷|除名|开除|清退|劝退|解散|倒闭|(?:取消|丧失)(?:会员|成员)?(?:资格|会籍)|"
    r"\b(?:withdrawn|withdrew|resigned|left|ceased|terminated|expelled|dissolved|deregistered|former|ex-members?|"
    r"struck off)\b"
)
_AMBIGUOUS = r"退群|吊销|撤销|终止|破产|\b(?:cancell?ed|removed)\b"
"""Words that can also be about something else, such as a payment, a licence or a chat group."""
_LEFT = f"{_ENDED}|{_AMBIGUOUS}"
_DOUBTFUL = (
    "暂停|中止|停权|冻结|休眠|休会|失联|停业|歇业|流失|失效|过期|不再续|不续|未续|不在会|非会员|拟入会|待入会|待审|意向|申请中|"
    r"\b(?:suspended|inactive|lapsed|expired|dormant|pending|prospective|applicants?|non-members?|past members)\b"
)
_HAS_ENDED = re.compile(_ENDED, re.IGNORECASE)
_IS_DOUBTFUL = re.compile(f"{_AMBIGUOUS}|{_DOUBTFUL}", re.IGNORECASE)
_ENDED_STATUS = re.compile(
    rf"(?i){_ENDED}|已经?|于|[年月日]|自动|主动|自愿|视为|被|因|欠费|[本协商学]会|会员|成员|单位|企业|公司"
    r"|\b(?:members?|has|in|on)\b|[^\w?]|[\d_]"
)
"""The words of which the status of a former member consists."""
_NEGATED = re.compile(rf"(?i)(?:[未不无没]有?|\bnot )(?:{_LEFT})")
_UNTIL_REJOINING = re.compile(r"^(?:.*[年月日后已又\d])?(?:重新|再次|恢复)(?:入会|加入|会籍|会员)")
_IN_A_REMARK = re.compile(
    rf"(?i)退[会會](?![费費])|脱会|除名|清退|不再?续会|不再是(?:会员|成员)|(?:已经?|[被\d年月日])\s*(?:{_LEFT})(?![费費])"
    rf"|(?:暂停|中止|取消|终止)(?:会员|成员|会籍)|退出[本协商学]|(?:公司|企业|单位)(?:{_LEFT})(?:[,;。)]|$)"
    rf"|(?:^|[,;(]|入会)(?:申请中|待[^,;]{{0,6}}(?:审批|审核|审议|批准))|[拟待未]入会|意向(?:会员|单位)|非会员|^(?:{_DOUBTFUL})$"
    rf"|^[\W\d_]*已?(?:{_LEFT}|暂停|失联|停业|suspended|lapsed)(?:[\W\d_]|\b(?:in|on)\b)*$"
)
_ACTIVE = re.compile(
    r"(?i)在会|在會|在册|在籍|在任|正常|有效|正式|活跃|存续|在业|在营|开业|现有|现任|激活|启用|生效|保留|[新已]?入会|已?加入|续会|"
    r"已?续[费期]|[已未欠待](?:[缴交]费?|费)|[缴交]费|已?通过|已批准|已审核|[未不无没]退[会出]|会员|成员|单位|企业|普通|常务|理事|监事|"
    r"副?会长|[是年月日]|\b(?:active|current|members?|valid|normal|full|paid|unpaid|in good standing|yes|y|true|ok)\b|[\W\d_]"
)
"""The words of which the status of a current member consists."""
_STATUS_HEADING = re.compile(
    r"(?i)((会员|會員|成员|会籍|在会|入会|资格|单位|当前|目前|现)*(状态|狀態|现状)|(会籍|在会|在册)(情况)?|会员资格"
    r"|(member(ship)?|current)?status|membership|standing)"
)
_YES_NO_HEADINGS = (
    (r"是否(仍|还)?(在会|在册|在籍|[为是]?会员)|currentmember", "no", MembershipHint.LEFT),
    (r"是否(仍|还)?(有效|正常)|(is)?active", "no", MembershipHint.UNCLEAR),
    (rf"(是否)?已?({_ENDED})(与否)?", "yes", MembershipHint.LEFT),
    (rf"(是否)?已?({_AMBIGUOUS})(与否)?", "yes", MembershipHint.UNCLEAR),
)
"""The names of columns that hold yes or no, each with the answer that casts doubt on the membership and its meaning."""
_EXIT_HEADING = re.compile(rf"(?i)({_ENDED})(日期|时间|年份|年度|年月|原因|理由)")
_LICENCE = re.compile("许可|許可|资质|資質|备案|牌照")
_YES = re.compile(r"(?i)是|y|yes|true|1|[√✓✔]")
_NO = re.compile(r"(?i)否|不是|n|no|false|0|[x×✗✘]")
_SECTION = re.compile(
    rf"(?i){_LEFT}|{_DOUBTFUL}|[\W\d_一二三四五六七八九十]|附件?|注|以下|下列|如下|各|历年|年度?|月|已经?|自动|主动|被|[为是的及和与或等家个共]"
    r"|会员|成员|单位|企业|公司|名单|名册|名录|列表|一览表|汇总|记录|资格|会籍|人员|\b(?:members?|companies|list|of|or|and|who|have)\b"
)
"""The words of which a heading for former members consists."""
_EXCLUDING = re.compile(r"(?i)含|包括|除外|以上|上述|[合总小]计|\b(incl|excl|without|total)")
_MEMBERS = re.compile(r"(?i)在会|在册|正常|现有|现任|新入会|新增|会员|成员|理事|监事|会长|members")
_NEW_SECTION = re.compile(
    r"(?i)在会|在册|正常|现有|现任|新|current|active|new|^[一二三四五六七八九十]+、"
)


def _normalize(text: str) -> str:
    return " ".join(normalize_pasted(text[:MAX_EXAMINED_LENGTH]).split())


def standing_in_cell(column_name: str, text: str) -> MembershipHint | None:
    """Return what a cell in one of the office's own columns says about the membership, if anything.

    In a status column, every value that is not known to mean a current member is unclear.
    """
    return _reader_for(column_name)(text)


def may_be_about_licence(previous_column: str, column_name: str, text: str) -> bool:
    """Check whether a cell says 注销 in a plain status column that follows a column about a licence.

    A business licence (营业执照) does not count, because the company ends with it.
    """
    is_plain = _normalize(column_name) in ("状态", "狀態")
    return is_plain and bool(_LICENCE.search(previous_column) and re.search("注销|註銷", text))


@lru_cache(maxsize=1024)
def _reader_for(column_name: str) -> Callable[[str], MembershipHint | None]:
    """Return the function that interprets the cells of a column, chosen by the column's name."""
    heading = re.sub(r"\(.*\)|[\W_]", "", _normalize(column_name))
    if _STATUS_HEADING.fullmatch(heading):
        return _in_status
    for pattern, answer, standing in _YES_NO_HEADINGS:
        if re.fullmatch(pattern, heading, re.IGNORECASE):
            return partial(_in_answer, answer, standing)
    return _in_exit_details if _EXIT_HEADING.fullmatch(heading) else _in_remark


def _in_status(text: str) -> MembershipHint | None:
    """Interpret a cell of a status column. Return None if it is empty or describes a current member."""
    text = _UNTIL_REJOINING.sub("", _normalize(text))
    if text in _NOTHING or not (_ACTIVE.sub("", text) or _NO.fullmatch(text)):
        return None

    is_certain = _HAS_ENDED.search(text) and not _ENDED_STATUS.sub("", text)
    return MembershipHint.LEFT if is_certain else MembershipHint.UNCLEAR


def _in_answer(doubtful_answer: str, standing: MembershipHint, text: str) -> MembershipHint | None:
    """Interpret a cell of a yes-or-no column, in which ``doubtful_answer`` means ``standing``."""
    text = _normalize(text)
    if _YES.fullmatch(text) or _NO.fullmatch(text):
        answer = "yes" if _YES.fullmatch(text) else "no"
        return standing if answer == doubtful_answer else None

    is_exit_date = doubtful_answer == "yes" and re.search(r"\d{4}", text)
    return MembershipHint.UNCLEAR if is_exit_date or _in_status(text) else None


def _in_exit_details(text: str) -> MembershipHint | None:
    text = _normalize(text)
    return MembershipHint.UNCLEAR if re.search(r"[^\W0]", text) and text not in _NOTHING else None


def _in_remark(text: str) -> MembershipHint | None:
    text = text[:MAX_EXAMINED_LENGTH].strip().translate(_PUNCTUATION)
    # Most cells say nothing of the kind, and need only the first search.
    if not _IN_A_REMARK.search(text):
        return None

    still_valid = _NEGATED.sub("", _UNTIL_REJOINING.sub("", text))
    return MembershipHint.UNCLEAR if _IN_A_REMARK.search(still_valid) else None


def is_marked_in_name(name: str) -> bool:
    """Check whether a name ends with a remark such as （已退会）."""
    remark = re.search(r"[(（\[【]([^(（\[【]{2,30})[)）\]】]\s*$", name[-MAX_EXAMINED_LENGTH:])
    return bool(remark and _in_remark(remark[1]))


def standing_in_heading(text: str) -> MembershipHint | None:
    """Return ``LEFT`` if a heading or sheet name announces former members (已退会单位), ``UNCLEAR`` if it might (such as
    "suspended"), and otherwise None.
    """
    text = _normalize(text)
    # A text such as 不含已退会单位 (excluding former members) only mentions them.
    if _EXCLUDING.search(text) or _NEGATED.search(text):
        return None
    if not (_HAS_ENDED.search(text) or _IS_DOUBTFUL.search(text)):
        return None

    # The text consists entirely of the usual words of such a heading.
    if not _SECTION.sub("", text):
        return MembershipHint.UNCLEAR if _IS_DOUBTFUL.search(text) else MembershipHint.LEFT

    # The words may be part of an instruction, or of the association's name.
    after_association_name = re.sub(".*([协商学]会|联盟|促进会)", "", text)
    is_sentence = len(text) > 40 or re.search("[。请]|:.", text)
    is_instruction = is_sentence and not re.search("以下|下列|如下", text)
    has_keyword = _HAS_ENDED.search(after_association_name) or _IS_DOUBTFUL.search(
        after_association_name
    )
    return MembershipHint.UNCLEAR if has_keyword and not is_instruction else None


def is_only_heading(text: str) -> bool:
    """Check whether ``text`` announces former members and has no other words, so that it cannot be a name."""
    return standing_in_heading(text) is not None and not _SECTION.sub("", _normalize(text))


def announces_members(text: str) -> bool:
    """Check whether a heading or the name of a sheet announces current members, as 理事单位 does."""
    return bool(_MEMBERS.search(text)) and standing_in_heading(text) is None


def ends_former_members(text: str) -> bool:
    """Check whether a heading ends a section of former members. A plain 理事单位 may only subdivide that section."""
    return announces_members(text) and _NEW_SECTION.search(text) is not None
