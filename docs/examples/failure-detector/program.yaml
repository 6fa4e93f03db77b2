run: python3 detector.py
