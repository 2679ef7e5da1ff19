"""Which members can sign in, and invitations by e-mail to their contact addresses."""
