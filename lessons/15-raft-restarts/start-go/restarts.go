package main

// Restarts needs your files: cp ../14/election.go ../14/replication.go .
type Restarts struct {
	*Replication
}

// Rule 3. Use Read.
func NewRestarts(n *Node) *Restarts {
	return &Restarts{NewReplication(n)}
}

// Rules 1 and 2. Use Write and Sync. Nothing calls this yet. See BeforeSend in node.go.
func (r *Restarts) save() {}
