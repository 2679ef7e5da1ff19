"""Clients for the web pages, and readers of their forms and documents."""
