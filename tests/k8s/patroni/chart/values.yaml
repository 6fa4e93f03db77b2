synchronous: true
