"""Runs Ryu apps unchanged, on Ryu's fork os-ken and through Vantage's gateway.

Only `__main__` uses `vantage_sdn`. The other modules run in a second process, because os-ken replaces Python's threads
and sockets with those of eventlet.
"""
