"""The vocabulary of the holiday parser, as regular expressions for lower-case English and simplified Chinese."""

import re
from typing import Literal

AmbiguityReason = Literal["changed", "open_range", "partial", "unclear"]
"""Why a line is ambiguous. ``DaysAmbiguous`` has advice for each reason."""

_TRADITIONAL = (
    "補調號節時間無須銷變為爲開營営業辦復崗閉關門後長遲順暫僅員婦職沒別廢換週農曆歷臘從與點連兩個體國慶"
    "勞動紀禮餘當結課輪發廳來請務誕擬屆緩絕嚴準軍學數於現會館產舊裡將舉棄離轉錯誤"
)
_SIMPLIFIED = (
    "补调号节时间无须销变为为开营营业办复岗闭关门后长迟顺暂仅员妇职没别废换周农历历腊从与点连两个体国庆"
    "劳动纪礼余当结课轮发厅来请务诞拟届缓绝严准军学数于现会馆产旧里将举弃离转错误"
)
FOLDED = str.maketrans(
    _TRADITIONAL + "ABCDEFGHIJKLMNOPQRSTUVWXYZ’【〔[{】〕]}",
    _SIMPLIFIED + "abcdefghijklmnopqrstuvwxyz'(((())))",
)
"""Maps each character to one character, so that an error can quote the original text by position."""


def _pattern(source: str) -> re.Pattern[str]:
    """Compile a verbose pattern, in which ``<`` and ``>`` after a backslash are the boundaries of an English word."""
    return re.compile(source.replace(r"\<", "(?<![a-zß-ɏ])").replace(r"\>", "(?![a-zß-ɏ])"), re.X)


HAN = "[\u4e00-\u9fff]"
NUMERAL = "[一二三四五六七八九十]"
MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
WEEKDAYS = ("一mon", "二tue", "三wed", "四thu", "五fri", "六sat", "日天sun")
_MONTH = r"""\<(?:jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:t|tember)?
    |oct(?:ober)?|nov(?:ember)?|dec(?:ember)?)\>"""
_WEEKDAY = r"""(?:星期|周|礼拜)[一二三四五六日天]
    | \<(?:mon|tues?|wed(?:nes)?|thu(?:rs?)?|fri|sat(?:ur)?|sun)(?:day)?\>"""
_DAY_TYPE = (
    r"(?:[原本][为是]?)?(?:休息日|公休日|工作日) | \<(?:work(?:ing)?|rest|business)[ -]?days?\>"
)
_ENDS = rf"(?=日|时间|安排|[一1]天|(?!{HAN}))"
_WORK = rf"""(?:调休)?(?:上班(?!族)|补班) | 工作日 | (?:复工|开工|返岗|到岗|出勤|办公|营业|(?:(?<=常)|(?<=不安排))工作){_ENDS}
    | \<(?:make-?\ ?up\ )?(?:work(?:ing)?|business)[ -]?(?:days?|weekends?)\> | \<back\ to\ work\>
    | \<(?:work|working|open)\>(?![ -][a-z])"""
_OFF = rf"""(?:调休|延长|顺延|提前)?放假(?:调休)? | (?:休息|公休)日? | 休假 | (?<=不)[休放](?!{HAN})
    | 补[休假] | [为是](?:法定|公众)?(?:节?假日|假期)
    | (?:停工|停业|歇业|休市|闭馆){_ENDS} | \<(?:days?\ off|rest\ days?|closed|(?<!-)off)\>
    | (?:\<(?:is|are)\ (?:an?\ )?|(?<=not\ )|(?<=not\ a\ )|(?<=no\ ))(?:public\ )?holidays?\>"""
_NOT = r"""不(?:用|必|再|需要?|是|对外|安排|另行)? | 无[需须] | 毋[需须] | 非 | 暂停 | 停止
    | \<(?:(?:is\ |are\ )?not\ (?:an?\ )?|no\ |non[ -]?)"""

TOKEN = _pattern(
    rf"""(?P<neutral>{_WEEKDAY} | \(\d{{4}}\)\s*第?\d+号 | 第\s*\d+\s*[届号个次] | \d+\s*周年 | [冬夏]至 | 双1[12]
        | (?:值班|联系)?电话:?\s*\d[\d-]{{6,}} | (?:上午|早上)?0?[6-9](?::[0-5]\d|点半?)(?=(?:正常|准时)?上班)
        | \d+(?:st|nd|rd|th)\ (?!of\>|and\>|to\>|{_MONTH})(?=[a-z]) | 与周末连休
        | {_MONTH}\ \d\d?(?:st|nd|rd|th)?\ revolution
        | (?:农历)?闰?(?:[正腊冬]|{NUMERAL}{{1,2}})月(?:初{NUMERAL}|[十廿二三]{NUMERAL}{{0,2}}+)(?![日号]))
      | (?P<lunar>[农阴旧]历\s*\d+月\d+日? | {NUMERAL}月(?!革命|节))
      | (?P<count>(?:\d\.5|\d+|[一二两三四五六七八九十]{{1,3}})\s*(?:天|(?<![一1])个工作日) | [一两二]周(?![年岁])
        | (?:0\.5|1)\ day\> | \d+\ (?:working\ )?days\>)
      | (?P<time>\d\d?(?::\d\d(?![\d月./-])|\s*(?:点|时|个?小时|[ap]\.?m\>|hours?\>)))
      | (?P<date>
          (?P<iso_year>\d{{4}})-(?P<iso_month>\d\d?)-(?P<iso_day>\d\d?)(?!\d)
        | (?P<name>{_MONTH})\.?\ (?P<name_day>\d\d?)(?![\d./月])(?:st|nd|rd|th)?(?:,?\ (?P<name_year>\d{{4}})(?![\d./年-]))?
        | (?:(?P<year>\d{{4}})\s*[年./]\s*)?(?:(?P<month>\d\d?)\s*[月./]\s*)?(?P<day>\d\d?)(?![\d月])
          (?P<unit>\s*[日号]|st|nd|rd|th)?
          (?(month)|(?:\ (?:of\ )?(?P<late_name>{_MONTH})(?:,?\ (?P<late_year>\d{{4}})(?![\d./年-]))?)?))
      | (?P<of_year>\d{{4}})\s*年 | (?P<number>\d+|~~(?![\d\s])|^\s*~~)
      | (?P<move>(?:两个)?(?:公休|休息)日(?:及{HAN}{{2}}节)?(?:分别)?调至)
      | (?P<no_swap>(?:不再?|无[需须]?)补班 | (?:{_NOT}|无)(?:调休(?!上班|放假)|补[休假]))
      | (?P<status>(?:[原本][为是]?(?=..日)|(?:改|调整|调|变更)[为成]|改|调整(?=上班|工作日))?(?:正常|照常)?
          (?P<negated>{_NOT})?(?:(?P<work>{_WORK})|{_OFF}))
      | (?P<to>至 | (?<![迟报签])到 | \<(?:to|through|thru|until|till)\>) | (?P<dash>[~〜] | (?<![a-z])- | -(?![a-z]) | (?<=[\d日号)])\ ?(?:\.{{2,6}}|[一ー─━_致]{{1,2}})(?=\ ?\d))
      | (?P<and>[、&/+] | 以及 | [和及与](?=\s*\d) | \<and\>(?=\s*(?:\d|{_MONTH})))
      | (?P<comma>,) | (?P<stop>[。;!] | \.(?=\s|$)) | (?P<colon>:) | (?P<open>\() | (?P<close>\))"""
)
"""The tokens of a line. The text between two tokens consists of words that the parser does not know.

``neutral`` is ignored, such as a weekday or a phone number. ``count`` is a duration (3天), ``of_year`` a year on its own
(2027年), ``move`` a rest day that is moved (公休日调至), and ``no_swap`` says that no days are exchanged (不调休).
``status`` says "day off" or "working day". In a ``date``, ``name`` and ``late_name`` are the English month before or
after the day, and ``unit`` is the day's suffix, such as 日 or "th".
"""

WORD = _pattern(r"[^\s|\"“”*•·.]+(?:(?<=[a-z'])\ (?=[a-z])[^\s|\"“”*•·.]+)*")
WEEKDAY = _pattern(rf"\s*(?:\([^()\d]{{0,20}}?)?({_WEEKDAY})")
DAY_TYPE = _pattern(_DAY_TYPE)
SINGLE_CHARACTERS = {"休": True, "假": True, "班": False}
"""The statuses in tables and calendars. They count only if they stand alone."""

NUMBERING = _pattern(
    rf"""^\s*(?:\(?\d+\) | \d+\.\s | \d+[.、]\s*(?=[^\d\s]) | \d\d?[.、\t]\s*(?=\d\d?月|\d{{4}}[年-]) | \d\d?\t
      | {NUMERAL}+[、.] | \({NUMERAL}+\))"""
)

REVERSING: dict[AmbiguityReason, re.Pattern[str]] = {
    "changed": _pattern(
        r"""取消 | 撤(?!离) | 相反 | 反之 | 作废 | 废止 | 废除(?!奴) | 删除 | 去掉 | [无失]效 | 有误 | 不(?:执行|适用|实行|算) | 原(?:定|计划|本|为|先)
        | ^[删错误]$ | 驳回 | 备选 | [改变换][为成到在期] | 更[改正] | 待(?:定|确[认定]) | 中止 | 终止
        | (?:不再|暂[停缓])(?!办理|受理|服务|业务|对外|接待|另行)
        | \<(?:cancel\w*|revoked|withdrawn|rescinded|scrapped|dropped|removed|deleted|void|suspended|abolished|postponed
          |rescheduled|originally|formerly|previously|no\ longer|called|tentative\w*|tb[cd])\>"""
    ),
    "partial": _pattern(
        r"""半[天日] | [上下中]午 | 午后 | 除外 | 不(?:包[含括]|含)(?!周末) | 仅 | 只[有限对]
        | \<(?:half|morning|afternoon|noon|only|except\w*|excl\w*|apart\ from|other\ than|optional)\>"""
    ),
}
"""Words that can change the meaning of a date from anywhere in its line."""

MODIFYING: dict[AmbiguityReason, re.Pattern[str]] = {
    "changed": _pattern(
        r"""[不没勿否毋甭唔冇禁拒绝] | [无未非] | 免(?!费) | (?<![特分性告])别 | 莫$ | [改挪] | 换(?!休) | 移(?!民) | 调(?![休班]) | 变更 | 推[迟后] | 提前 | 延
        | 缩短 | 放弃 | 收回 | 原$ | 替(?!休日) | 抵 | 如果 | ^[如若] | 除非 | 可能 | 或 | 视情 | 吗 | [?×✗✘❌→>=] | 拟(?![于定])
        | \<(?:not|no|non|never|nobody|none|neither|nor|without|cannot|[a-z]+n't|false|moved?|shifted|swapped|changed?|replace[ds]?
          |instead|was|were|extend\w*|delayed|deferred|skip\w*|if|unless|maybe|might|or|but)\> | ^[nx]$"""
    ),
    "open_range": _pattern(
        r"截[至止]? | 为止 | 之间 | 每(?![天日]) | \<(?:between|every|onwards?)\>"
    ),
    "partial": _pattern(
        r"""除(?!夕) | 只 | 限 | 部分(?!节) | 个别 | 女[职员士性工生同] | 妇女 | 青年 | 儿童 | 少数民族 | 军人 | 学生 | 穆斯林 | 周岁 | 轮[休班流值]
        | (?<!全体)(?<!所有)(?<!工作)人员 | (?<![各有])(?<!有关)(?<!主管)部门 | (?<![全总])部$ | 车间 | 分公司 | 自[愿行] | 可[以选]?$ | 晚上 | 早上
        | \<(?:some|partial\w*|part\ of|departments?|voluntary|early\ clos\w+|for\ (?:wo)?men|for\ students)\>"""
    ),
}
"""Words that can change the meaning of a date in the same clause."""

EXCLUDING = _pattern(
    r"除(?!夕) | 不[含包] | 保留 | [改换调](?:[为成到]|$) | \<(?:except\w*|excl\w*|but|not|keep|between)\>"
)
"""Words that can change which dates are removed."""

NAME = _pattern(
    rf"""(?:(?![不没班补过改换调延除]){HAN}){{2,12}}?(?:节(?!假|日)|民族节日|纪念日|纪念$|周年)
    | (?:非洲|非遗|非暴力|不丹|无锡|无烟|无名|未来|未成年|不扣|不变|不便|延安|改革|改制|废除|消除|免疫)
    | 换届 | 切换 | 调研 | 空调 | 改造 | (?:全体)?工作人员 | 工作(?:会议|总结|交流|坊) | (?:无人|不安排)值[班守] | 不含周末 | 假期[延顺][长延]$ | (?<=节)调整$
    | (?:妇女|青年|儿童|军人|学生)日 | (?:做好|安排好?){HAN}{{0,8}}(?:工作|值班) | \<(?:non-?violence|weekday\ after)\>"""
)
"""Names of holidays and other phrases that only look like the words above and below."""

HINTS = {
    False: _pattern(
        r"""班 | (?<![员职劳义])工(?![资会厂人程]) | 岗 | 勤(?![劳労]) | 营业 | 办公(?![室厅楼]) | 开[门市业馆放张学盘会] | [上补复][课学] | 照[常旧]
        | [如正]常 | 恢复 | 平[日常时] | 交易日 | 干活 | 打卡 | 报到 | [到来回](?:公司|单位|厂) | 复产 | [销收]假 | 返 | 值守
        | ^(?:要?上|远程|线上|居家|办事|接待|w|remote|wfh)$ | ^按(?!.*(?:规定|通知|要求|安排)) | 作息 | 课表 | 节后 | 假期结束 | 근무 | 출근 | рабочий
        | \<(?:work|works|working|worked|weekdays?|(?:re)?open(?:s|ed|ing)?|business|duty|shift|normal\w*|usual|regular
          |ordinary|resum\w+|return\w*|back|attend\w*|trading|overtime|in\ (?:the\ )?office|office\ (?:day|hours)|come\ in
          |schedule|report|school\ day|arbeitstag|werktag|ouvr[aé]\w*|laborable)\>"""
    ),
    True: _pattern(
        r"(?<!调)休 | (?<![收销])假(?![期日]) | 歇 | 停 | 闭 | 关门 | 打烊 | [在居]家 | \<(?:clos(?:e|es|ure|ing)|shut\w*|rest|leave|free|home)\>"
    ),
}
"""Words that suggest a working day (False) or a day off (True), but not clearly enough to decide it."""

HOLIDAY = _pattern(r"假[期日] | \<(?:holidays?|vacation|break)\>")
SWAP = _pattern(
    r"""[调串换][休班] | 补(?!班) | \<(?:make-?\ ?up|made\ up|lieu|compensat\w+|adjust\w+|substitut\w+|swap|bridge
    |catch-up|replacement|for)\>"""
)
"""Words that people use for both days of an exchange, the day off and the working weekend."""

HARMLESS = _pattern(
    rf"""(?>(?:(?:(?![不没无未非免停禁]){HAN}){{1,8}}节[前后]?|假期结束|时间不变|节[前后]|元旦|除夕|国庆|中秋|端午|清明|[五十]一|(?:大年|年)?(?:初{NUMERAL}|三十)|农历|周末
      |假期|调休|正常|照常|正式|开始|恢复|继续|统一|一律|按时|准时|需要|必须|应当|全体|所有|全员|全天|全国|当[天日]|员工|职工|人员
      |工作|大家|公司|单位|协会|总部|秘书处|部门|[我本]会|会员|机关|科室|同事|干部|收假|返岗|开工|记得|打卡|适?逢|[哦啦了]
      |(?:按照?|根据)(?:国家|国务院|上级|有关)*(?:规定|通知|要求)|安排|日期|时间|法定|其中|以下|下列|如下|注意|备注|调整|[这两][天日]?
      |[起需须要应为是均都也仍请各本的于在自从日来到回因并则定]
      |(?:the|an?|is|are|will|be|we|all|our|offices?|staff|normal|regular|official|extra|full|adjusted|compensatory|make-?\ ?up|on|from
         |as|usual|back|to|at|[a-z' ]{{1,30}}?\ (?:day|eve|festival|year)|christmas|easter)\>\ ?)*)"""
)
"""Words that may touch a status which differs from that of the field, or the 至 of a range."""

OTHER_DAYS = _pattern(
    rf"""其[余他它] | [次翌]日 | 第二天 | [节假之此随]后 | 结束后 | 节前 | 初{NUMERAL} | 值班
    | \<(?:other\ days|otherwise|next\ day|afterwards|thereafter)\>"""
)
NEXT_DAYS = _pattern(
    r"其[余他它] | [次翌]日 | 第二天 | [之此随]后 | 值班 | \<(?:other\ days|next\ day)\>"
)
"""``OTHER_DAYS`` marks a clause as being about days without a date. ``NEXT_DAYS`` does so even next to a date."""

ON_DUTY = _pattern("值班")
COURTESY = _pattern(
    r"^(?:请[于在]|请勿(?!前?来)|不得|严禁|禁止|(?:别|不要)忘|如有(?:变[更动化]|调整)$)"
)
"""Begins a clause that advises the reader, such as 请勿酒驾. Its negations and times are not about a date."""

SAME = _pattern(
    r"同[上样] | [也亦]是?$ | 亦然 | 一样 | [〃″] | ^(?:是|y|yes|true|[√✓✔])$ | \<(?:ditto|same|likewise|too|also)\>"
)
BEFORE_DATE = _pattern(r"(?:[补由与跟用]|[早晚]于|\<(?:before|after|by|since|for|of))$")
AFTER_DATE = _pattern(r"[之以]?[前后](?!夕) | 以来 | 结束 | 止$ | 的[前后次]")
START = _pattern(r"起 | 开始 | \<(?:from|start(?:s|ing)?|begin(?:s|ning)?)(?:\ on)?$")
EXTENSION = _pattern(
    rf"""(?:延长\s*(?:\d{{4}}年)?{HAN}{{0,8}}?假期 | (?:假期|放假时间)将?延长?)\s*[至到]\s*(?=\d)
    | \<holidays?\ (?:is\ |are\ )?extended\ (?:to|until|through)\ """
)
_DATES = rf"\ ?\d[\d年月日号、./-]{{2,20}}(?:\(?(?:{_WEEKDAY})\)|{_WEEKDAY})?"
MADE_UP_FOR = _pattern(
    rf"""(?<!不)[上补]班\ ?[(,](?P<verb>[补替]|调休[至到])(?P<dates>{_DATES})(?:的班)?(?=[),。;]|\s*$)"""
)
WORK_MOVED_TO = _pattern(rf"(?<=放假[(,]|休息[(,])调[至到](?={_DATES}[上补]班)")
"""These two name the other day of an exchange: "2月20日上班（补2月11日）" and "2月11日放假（调至2月20日上班）"."""

SUGGESTION = _pattern(r"(?:^|(?<=[。;]))\s*(?:鼓励|提倡)[^。;]*")

_FULL_DATE = (
    rf"(?:\d{{4}}\s*[年./-]\s*\d\d?\s*[月./-]\s*\d\d?\s*+日? | 二\S{{3}}年{NUMERAL}+月{NUMERAL}+日)"
)
LONE_DATE = _pattern(rf"\s*{_FULL_DATE}\s*")
SIGNATURE = _pattern(
    rf"(?:^|(?<=。))\s*{HAN}{{0,30}}(?:办公厅|国务院|人民政府|秘书处|有限公司)\s*{_FULL_DATE}\s*$"
)
METADATA = _pattern(
    r"^\s*(?:(?:发布|成文|印发)(?:日期|时间)|(?:联系|值班)?电话|联系人|索\s*引\s*号)\s*: | 来源: | 印发\s*$"
)
PREAMBLE = _pattern(r"(?:通知|安排)如下[。:]?\s*$")
TITLE_YEAR = _pattern(r"(?:关于\D{0,4}|^\s*)(20\d\d)(?:年(?!\s*\d)|\s*$)")
DATE_FRAGMENT = _pattern(
    rf"\d\s*[日月] | \d[./]\d | {NUMERAL}月{NUMERAL}+[日号] | \d{{6}} | ^(?=\W*+\d)[\W\d]*+号?$"
)
REFERENCE = _pattern(
    r"以[上下] | 上述 | 下列 | [此该本](?:安排|通知) | [当该这][天日] | \<(?:above|below|following|these)\>"
)
