"""Compatibility with the data and the servers of released versions."""

# Their commits, oldest first.
RELEASES = ("cbe8889", "0bf0124", "d838a99e", "b8b66f4e")
