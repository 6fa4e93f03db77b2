package main

import (
	"fmt"
	"sort"
	"time"
)

const (
	membersMin         = 2
	electionTimeoutMin = 500 * time.Millisecond
)

var firstMembers = []string{"n1", "n2", "n3"}

type ChangeRequest struct {
	Node string `json:"node"`
}

type Members struct {
	*Restarts
	Members        []string
	MembersIndex   int           // of the entry that names them, or 0
	hasLeaderUntil time.Duration // by the last append_entries
}

func NewMembers(n *Node) *Members {
	m := &Members{Restarts: NewRestarts(n)}
	m.AcceptEntries, m.BeginLeading = m.acceptAndConfigure, m.beginWithNullEntry
	m.Apply, m.AfterCommit = m.applyUnlessChange, m.retire
	n.State = func() any {
		facts := m.Facts()
		facts["members"] = m.Members
		return facts
	}
	Handle(n, "request_vote", m.screenCandidate)
	Handle(n, "add_member", m.onChange)
	Handle(n, "remove_member", m.onChange)
	Handle(n, "cas", m.onCas)
	m.configure()
	m.retire()
	return m
}

// configure must follow every change of the log that can add or delete a configuration.
func (m *Members) configure() {
	m.Members, m.MembersIndex = firstMembers, 0
	for index := m.Log.LastIndex(); index > 0 && m.MembersIndex == 0; index-- {
		if op := m.Log.At(index).Op; op != nil && op.Type == "members" {
			m.Members, m.MembersIndex = op.Members, index
		}
	}
	m.Peers = without(m.Members, m.Name)
	m.majority = len(m.Members)/2 + 1
	if !m.isMember(m.Name) {
		m.majority++ // Labs 13 and 14 always count this node, so it needs one more.
	}
}

func without(names []string, node string) []string {
	var others []string
	for _, name := range names {
		if name != node {
			others = append(others, name)
		}
	}
	return others
}

func (m *Members) isMember(node string) bool { return len(without(m.Members, node)) < len(m.Members) }

// retire stops a node that is not a member from leading and from campaigning.
func (m *Members) retire() {
	// Dissertation 4.2.2: until its removal is committed, this node may be the only one that can win.
	if m.isMember(m.Name) || m.MembersIndex > m.CommitIndex {
		return
	}
	if m.Role == "leader" {
		m.become("follower")
	}
	m.CancelTimer("election")
}

func (m *Members) acceptAndConfigure(request AppendRequest) bool {
	m.hasLeaderUntil = m.Now() + electionTimeoutMin
	accepted := m.acceptEntries(request)
	m.configure()
	m.resetTimeout() // AfterCommit may have cancelled it because of the configuration from before.
	m.retire()
	return accepted
}

func (m *Members) screenCandidate(request Request, body VoteRequest) {
	hasLeader := m.Role == "leader" || m.Now() < m.hasLeaderUntil
	if m.isMember(request.Src) || !hasLeader {
		m.onRequestVote(request, body)
		m.retire()
	}
}

func (m *Members) beginWithNullEntry() {
	// A node that this leader adds later must not keep the progress of an earlier term.
	m.NextIndex, m.MatchIndex = map[string]int{}, map[string]int{}
	m.beginLeading()
	m.Log.Put(m.Log.LastIndex()+1, Entry{Term: m.Term})
}

func (m *Members) applyUnlessChange(op Op) Result {
	if op.Type == "members" {
		return Result{}
	}
	return m.apply(op)
}

func (m *Members) mayChange() bool {
	// Without this, an earlier leader's change that this log lacks could still win a later election.
	hasCommittedOwnEntry := m.Log.At(m.CommitIndex).Term == m.Term
	return m.Role == "leader" && hasCommittedOwnEntry && m.MembersIndex <= m.CommitIndex
}

// change returns 0 or the code of an error. Unless request is nil, it gets a reply at the commit.
func (m *Members) change(node string, add bool, request *Request) int {
	if !m.mayChange() {
		return 11
	}
	members := without(m.Members, node)
	if add {
		members = append(members, node)
		sort.Strings(members)
	}
	if add == m.isMember(node) || len(members) < membersMin {
		return 22
	}
	index := m.Log.LastIndex() + 1
	if request != nil {
		m.waiting[[2]int{index, m.Term}] = *request
	}
	if m.NextIndex[node] == 0 {
		m.NextIndex[node] = index
	}
	m.Log.Put(index, Entry{m.Term, &Op{Type: "members", Members: members}})
	m.configure()
	m.Note("changes the members to %v", members)
	m.sendHeartbeats()
	return 0
}

func (m *Members) onChange(request Request, body ChangeRequest) {
	if code := m.change(body.Node, request.Type == "add_member", &request); code != 0 {
		m.Fail(request, code)
	}
}

func (m *Members) onCas(request Request, op Op) {
	node := fmt.Sprint("n", *op.To%5+1)
	m.change(node, !m.isMember(node), nil)
	m.serve(request, op)
}
