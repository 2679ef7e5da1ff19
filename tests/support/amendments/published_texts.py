"""Sample conventions, as users copy them from web pages and PDF files."""

from tests.support.data import DATA

ENGLISH_PAGE = """\
Code of Conduct of the Freight Industry

Contents
Part One General ......... 1
Part Two Final provisions ... 4

PART ONE
GENERAL
Section 1.Purpose
This code is made to keep freight safe.
Section 2
Duties
Members shall:
(a) deliver on time;
(b) not overload, which means:
(i) no more than 40 tonnes;
(ii) no passengers;
(c) train drivers.
Section 3 Amendments
This code is amended if two thirds of all members agree.
Part Two Final provisions
Section 4 Force
This code is in force from its publication.
The Freight Association
London, 3 March 2026
"""
CHINESE_PAGE = """\
货运行业自律公约
目录
第一编 总则
第一章 一般规定
第二章 义务
第二编 附则
第三章 施行

第一编 总则
第一章 一般规定
第1条为建立自律机制，制定本公约。
第二章 义务
第2条
成员应当：
（1）守法；
（2）诚信。
第二编
附则
第三章 施行
第3条 本公约自公布之日起施行。
货运行业协会
二〇二六年三月一日
"""

TEXT_WITH_PARAGRAPHS = """\
第一章 总则
第一条 为建立自律机制，制定本公约。
第二条 成员应当保护用户信息。
发生泄露的，应当告知用户。

第一条规定的机制适用于泄露。
第三条 成员不得有下列行为：
（一） 出售信息；
（二） 隐瞒下列泄露：
1. 十人以上的；
2. 涉及儿童的；
（三） 其他。
有前款行为的，依照第二条处理。
情节严重的，取消资格。
第二章 附则
第四条 本公约自公布之日起施行。
本公约由协会解释。"""

COPIED_FROM_PDF, CORRECT_PDF_TEXT = (
    (DATA / "conventions" / f"copied-from-pdf{end}").read_text("utf-8")
    for end in (".txt", ".right.txt")
)
