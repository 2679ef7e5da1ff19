"""Group chat robots, which post a member's notices to its group in WeCom, DingTalk or Feishu.

A robot is an ordinary endpoint, so the core code registers it and stores its deliveries.
"""
