"""An Atom feed of the association's publications, for feed readers.

The feed reads only public notices.
"""
