package main

// Store is correct for a single node that never crashes. Split Values into shards that have an owner.
type Store struct {
	*Node
	Values map[int]int
}

func NewStore(n *Node) *Store {
	s := &Store{n, map[int]int{}}
	n.State = func() any { return s.Values }
	for _, kind := range []string{"read", "write", "cas"} {
		Handle(n, kind, func(request Request, op Operation) {
			if reply, code := apply(s.Values, request.Type, op); code != 0 {
				n.Fail(request, code)
			} else {
				n.Reply(request, reply)
			}
		})
	}
	return s
}

// Operation is the body of a client's request.
type Operation struct{ Key, Value, From, To int }

// apply performs a client's request. It returns the body of the reply, or else an error code.
func apply(values map[int]int, kind string, op Operation) (any, int) {
	value, found := values[op.Key]
	switch {
	case kind == "write":
		values[op.Key] = op.Value
	case !found:
		return nil, 20
	case kind == "read":
		return map[string]int{"value": value}, 0
	case value != op.From:
		return nil, 22
	default:
		values[op.Key] = op.To
	}
	return None{}, 0
}
