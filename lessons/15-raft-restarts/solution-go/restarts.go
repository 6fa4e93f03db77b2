package main

import "encoding/json"

// Persistent is one value, so that no crash can part its members.
type Persistent struct {
	Term     int
	VotedFor string
	Log      Log
	Snapshot json.RawMessage // for lab 17
}

// Two logs that end in the same index and term are equal (section 5.3).
type version struct {
	term, start, lastTerm, lastIndex int
	votedFor                         string
}

type Restarts struct {
	*Replication
	Snapshot json.RawMessage
	saved    version
}

func NewRestarts(n *Node) *Restarts {
	r := &Restarts{Replication: NewReplication(n)}
	var state Persistent
	if n.Read("raft", &state) {
		r.Term, r.VotedFor, r.Log, r.Snapshot = state.Term, state.VotedFor, state.Log, state.Snapshot
	}
	r.saved = r.version()
	n.BeforeSend = r.save // Every promise leaves through there.
	return r
}

func (r *Restarts) version() version {
	term, index := r.LastLog()
	return version{r.Term, r.Log.Start, term, index, r.VotedFor}
}

func (r *Restarts) save() {
	if r.saved != r.version() {
		r.Write("raft", Persistent{r.Term, r.VotedFor, r.Log, r.Snapshot})
		r.Sync()
		r.saved = r.version()
	}
}
