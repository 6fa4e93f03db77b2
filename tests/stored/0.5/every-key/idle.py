"""Stands for each program of this system, which is only loaded and never runs."""
