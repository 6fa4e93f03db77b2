apiVersion: v2
name: talker
version: 1.0.0
