package main

import "encoding/json"

type SnapshotRequest struct {
	Term              int             `json:"term"`
	LastIncludedIndex int             `json:"last_included_index"`
	LastIncludedTerm  int             `json:"last_included_term"`
	Data              json.RawMessage `json:"data"`
}

type SnapshotReply struct {
	Term int `json:"term"`
}

// Snapshots needs your files: cp ../16/{election,replication,restarts,retries}.go .
type Snapshots struct {
	*Retries
}

func NewSnapshots(n *Node) *Snapshots {
	s := &Snapshots{NewRetries(n)}
	Handle(n, "install_snapshot", s.onInstallSnapshot)
	return s
}

// Rules 4 and 5.
func (s *Snapshots) onInstallSnapshot(request Request, body SnapshotRequest) {
	s.Reply(request, SnapshotReply{s.Term})
}
