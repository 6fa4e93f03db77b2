package main

import "fmt"

var firstMembers = []string{"n1", "n2", "n3"}

type ChangeRequest struct {
	Node string `json:"node"`
}

// Members needs your files: cp ../15/election.go ../15/replication.go ../15/restarts.go .
// Edit them freely. Rules 2 and 3 concern each place where they use Peers or a majority.
// Rules 4 and 7 to 10 belong in BeginLeading, commit, campaign and onRequestVote.
type Members struct {
	*Restarts
	Members []string
}

func NewMembers(n *Node) *Members {
	m := &Members{Restarts: NewRestarts(n)}
	Handle(n, "add_member", m.onChange)
	Handle(n, "remove_member", m.onChange)
	Handle(n, "cas", m.onCas)
	m.configure()
	return m
}

// Rule 1. Call it whenever the log may have gained or lost a configuration. Op has the field Members.
func (m *Members) configure() { m.Members = firstMembers }

func (m *Members) isMember(node string) bool {
	for _, name := range m.Members {
		if name == node {
			return true
		}
	}
	return false
}

// Rules 5 and 6. It returns 0 or the code of an error. Unless request is nil, it gets a reply at the commit.
func (m *Members) change(node string, add bool, request *Request) int { return 11 }

func (m *Members) onChange(request Request, body ChangeRequest) {
	if code := m.change(body.Node, request.Type == "add_member", &request); code != 0 {
		m.Fail(request, code)
	}
}

// This is how the search changes the members. Keep it.
func (m *Members) onCas(request Request, op Op) {
	node := fmt.Sprint("n", *op.To%5+1)
	m.change(node, !m.isMember(node), nil)
	m.serve(request, op)
}
