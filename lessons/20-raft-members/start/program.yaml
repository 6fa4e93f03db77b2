# The shell command that starts one node. For a compiled language, add a command as `build`.
run: python3 members.py
