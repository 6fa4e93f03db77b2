# The shell commands that build the program and start one node.
build: go build -o node *.go
run: ./node
