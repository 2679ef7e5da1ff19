"""API errors for the association's seal (logo)."""

from typing import ClassVar

from shared.kernel.errors import Invalid
from shared.kernel.text import Text


class SealRefused(Invalid):
    """The logo must be a PNG or JPEG image of at most 500 kB.

    ``reason`` is ``format`` or ``size``.
    """

    zh = "会徽须为不超过 500 kB 的 PNG 或 JPEG 图片。"
    title = Text("该文件不能用作会徽", "This file cannot be used as the logo")
    reasons: ClassVar = {
        "format": Text(
            "该文件不是完整的 PNG 或 JPEG 图片。请用看图软件打开，另存为其中一种格式。",
            "This file is not a complete PNG or JPEG image. Open it in an image viewer and save it in one of these formats.",
        ),
        "size": Text(
            "图片超过 500 kB。请缩小后再上传，宽 400 像素即可。",
            "The image is larger than 500 kB. Resize it and upload it again. A width of 400 pixels is enough.",
        ),
    }
