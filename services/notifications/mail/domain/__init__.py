"""E-mail layout, and the interpretation of SMTP rejections and bounces."""
