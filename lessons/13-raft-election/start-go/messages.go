package main

// The bodies of the messages in labs 13 to 17, and 20.

type VoteRequest struct {
	Term         int `json:"term"`
	LastLogIndex int `json:"last_log_index"`
	LastLogTerm  int `json:"last_log_term"`
}

type VoteReply struct {
	Term        int  `json:"term"`
	VoteGranted bool `json:"vote_granted"`
}

type AppendRequest struct {
	Term         int     `json:"term"`
	PrevLogIndex int     `json:"prev_log_index"`
	PrevLogTerm  int     `json:"prev_log_term"`
	Entries      []Entry `json:"entries"`
	LeaderCommit int     `json:"leader_commit"`
}

type AppendReply struct {
	Term    int  `json:"term"`
	Success bool `json:"success"`
}

type Entry struct {
	Term int `json:"term"`
	Op   *Op `json:"op"`
}

// Op is a client's request.
type Op struct {
	Type    string `json:"type"`
	Key     int    `json:"key"`
	Value   *int   `json:"value,omitempty"`
	From    *int   `json:"from,omitempty"`
	To      *int   `json:"to,omitempty"`
	Client  string `json:"client,omitempty"`  // for lab 16
	Request int64  `json:"request,omitempty"` // the same

	Members []string `json:"members,omitempty"` // for lab 20
}
