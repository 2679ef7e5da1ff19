"""Validation messages for fields and parameters, in Chinese and English. They state limits but never echo input."""

from collections.abc import Mapping
from typing import Any, Final

from shared.http.strict import EMAIL_PATTERN
from shared.kernel.text import Language, Text

_FALLBACK_MESSAGE: Final = Text("格式不符合要求", "This is not in the required format")
_MESSAGES: Final[Mapping[str, Text]] = {
    "missing": Text("必填", "This is required"),
    "extra_forbidden": Text("没有此字段", "There is no such field"),
    "unknown_parameter": Text("没有此参数", "There is no such parameter"),
    "repeated_parameter": Text("参数只能出现一次", "Send this parameter only once"),
    "string_too_short": Text("至少{min_length}个字符", "Enter at least {min_length} characters"),
    "string_too_long": Text("最多{max_length}个字符", "Enter at most {max_length} characters"),
    "too_short": Text("至少{min_length}项", "Choose or enter at least {min_length}"),
    "too_long": Text("最多{max_length}项", "Choose or enter at most {max_length}"),
    "greater_than_equal": Text("不得小于{ge}", "This must be {ge} or more"),
    "greater_than": Text("须大于{gt}", "This must be more than {gt}"),
    "less_than_equal": Text("不得大于{le}", "This must be {le} or less"),
    "less_than": Text("须小于{lt}", "This must be less than {lt}"),
    "enum": Text("须为下列之一：{expected}", "This must be one of {expected}"),
    "literal_error": Text("须为下列之一：{expected}", "This must be one of {expected}"),
    "string_type": Text("须为文本", "This must be a string"),
    "int_type": Text("须为整数", "This must be an integer"),
    "int_parsing": Text("须为整数", "This must be an integer"),
    "bool_type": Text("须为 true 或 false", "This must be true or false"),
    "bool_parsing": Text("须为 true 或 false", "This must be true or false"),
    "list_type": Text("须为列表", "This must be a list"),
    "date_type": Text("须为日期，如 2026-03-09", "This must be a date such as 2026-03-09"),
    "date_parsing": Text("日期不存在", "This date does not exist"),
    "datetime_type": Text(
        "须为带时区的时间，如 2026-03-09T08:00:00+08:00",
        "This must be a date and time with a UTC offset, such as 2026-03-09T08:00:00+08:00",
    ),
    "datetime_parsing": Text("时间不存在", "This time does not exist"),
    "days_reversed": Text("开始日期不得晚于结束日期", "The start date is after the end date"),
    "not_ticked": Text("请勾选此项", "Tick this box to continue"),
    "not_an_email": Text(
        "请填写一个有效的电子邮箱，如 name@unit.example",
        "Enter one complete e-mail address, such as name@unit.example",
    ),
    "column_taken": Text(
        "名册中已有此栏目，或该名称不能用作栏目名称",
        "The register already has this column, or this is not a valid column name",
    ),
    "repeated_item": Text("不得重复", "This must not contain duplicates"),
    "ratio": Text("须为0与1之间的比例", "This must be a ratio between 0 and 1"),
    "period_blank": Text("请填写月数或天数", "Specify months or days"),
    "audience_unclear": Text(
        "请按所选发送范围填写分支行业或成员单位",
        "Specify either a sector or members, to match the selected audience",
    ),
    "outcome_unclear": Text(
        "如需填写认定或处理措施，复核结果请选择“变更”",
        "To enter findings or a measure, select the outcome “changed”",
    ),
    "two_forms": Text(
        "明文和加密反映件只能提交一种", "Send either plain text or a sealed complaint"
    ),
    "character_out_of_range": Text(
        "不得含有不可见的控制字符", "This contains an invisible control character"
    ),
    "character_at": Text(
        "不得含有不可见的控制字符（第{line}行第{column}个字符）",
        "This contains an invisible control character, in line {line} at position {column}",
    ),
    "too_many_marks": Text("组合符号过多", "This has too many combining marks in a row"),
    "number_out_of_range": Text("数值超出范围", "This number is out of range"),
    "too_many_items": Text("项数过多", "This has too many items"),
    "not_utf8": Text("不是有效的 UTF-8", "The body is not valid UTF-8"),
    "not_json": Text("不是有效的 JSON", "The body is not valid JSON"),
    "too_deep": Text("嵌套过深", "The body is nested too deeply"),
    "duplicate_name": Text("名称重复", "This key appears more than once"),
    "no_file": Text(
        "表单中没有文件，请附上一个带文件名的文件",
        "The form has no file. Send exactly one, with a file name",
    ),
    "several_files": Text(
        "表单中有多个文件，每次请求只能上传一个",
        "The form has several files. Send one in each request",
    ),
    "malformed_form": Text(
        "multipart/form-data 表单不完整或格式有误",
        "The multipart/form-data body is incomplete or malformed",
    ),
    "boundary_missing": Text(
        "Content-Type 缺少 boundary，发送 FormData 时请勿自行设置此请求头",
        "Content-Type has no boundary. Do not set this header yourself when you send FormData",
    ),
    "mislabelled_form": Text(
        "内容是一个表单，但 Content-Type 不是 multipart/form-data。请改用该类型并附上 boundary，或只发送文件本身",
        "The body is a form under another Content-Type. Send it as multipart/form-data with its boundary "
        "(in OkHttp, setType(MultipartBody.FORM)), or send only the file",
    ),
    "serialized_file": Text(
        "内容是 {{}}，文件在序列化为 JSON 时已丢失。请发送文件本身（openapi-fetch 请设置 bodySerializer）",
        "The body is {{}}, so the file was lost when it was serialized as JSON. Send the file itself "
        "(in openapi-fetch, set bodySerializer)",
    ),
    "encoded_part": Text(
        "表单内容不得使用 Content-Transfer-Encoding 编码",
        "Send the parts of the form without a Content-Transfer-Encoding",
    ),
    "parameter_in_form": Text(
        "此参数须放在网址的查询字符串中，不能作为表单字段",
        "Send this parameter in the query string, not as a form field",
    ),
}


def validation_message(code: str, limits: Mapping[str, Any], language: Language) -> str:
    """Return the localized message for a validation error ``code``, with its placeholders filled from ``limits``."""
    if code == "literal_error" and limits.get("expected") == "True":
        code = "not_ticked"
    if code == "character_out_of_range" and "line" in limits:
        code = "character_at"
    if limits.get("pattern") == EMAIL_PATTERN:
        code = "not_an_email"
    return _MESSAGES.get(code, _FALLBACK_MESSAGE).in_language(language).format_map(limits)
