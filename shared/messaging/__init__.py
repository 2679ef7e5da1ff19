"""Messaging between services: the outbox relay, the message bus, the event inbox, event handlers and replays."""
