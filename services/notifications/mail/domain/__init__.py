"""The layout of e-mail, and how rejections and bounces are interpreted."""
