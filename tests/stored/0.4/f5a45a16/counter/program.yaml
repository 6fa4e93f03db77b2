run: python3 -B counter.py
