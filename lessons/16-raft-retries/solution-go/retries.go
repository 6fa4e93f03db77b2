package main

// Session has a client's last request that was applied, and the result.
type Session struct {
	Request int64
	Result  Result
}

type Retries struct {
	*Restarts
	Sessions map[string]Session // by client; the log rebuilds them after a restart
}

func NewRetries(n *Node) *Retries {
	r := &Retries{NewRestarts(n), map[string]Session{}}
	r.Apply = r.applyOnce
	n.State = func() any {
		facts := r.Facts()
		facts["sessions"] = r.Sessions
		return facts
	}
	for _, kind := range []string{"read", "write", "cas"} {
		Handle(n, kind, func(request Request, op Op) {
			op.Client, op.Request = request.Src, request.ID
			r.serve(request, op)
		})
	}
	return r
}

func (r *Retries) applyOnce(op Op) Result {
	if op.Client == "" {
		return r.apply(op)
	}
	session, known := r.Sessions[op.Client]
	if !known || op.Request > session.Request {
		session = Session{op.Request, r.apply(op)}
		r.Sessions[op.Client] = session
	}
	if op.Request < session.Request {
		return Result{Code: 13}
	}
	return session.Result
}
