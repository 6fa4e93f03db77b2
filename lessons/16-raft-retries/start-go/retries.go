package main

// Retries needs your files: cp ../15/election.go ../15/replication.go ../15/restarts.go .
type Retries struct {
	*Restarts
}

// The entry must say whose request it is. Op has two members for that.
func NewRetries(n *Node) *Retries {
	return &Retries{NewRestarts(n)}
}
