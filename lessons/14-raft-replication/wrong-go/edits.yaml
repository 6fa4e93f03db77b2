# Classic mistakes, as edits of the solution. `ordeal learn test` checks that each one fails.
commits an old term:
  says: earlier term
  replace:
    ' && r.Log.At(index).Term == r.Term': ''
always truncates:
  says: must not shorten
  replace:
    "\tfor _, entry := range request.Entries {":
      "\tr.Log.Entries = r.Log.Entries[:index+1]\n\tfor _, entry := range request.Entries {"
votes for the longer log:
  says: however long
  replace:
    'body.LastLogTerm > term || body.LastLogTerm == term && body.LastLogIndex >= index':
      'term >= 0 && body.LastLogIndex >= index'
counts an old reply:
  says: earlier term of the leader
  replace:
    ' || request.Term != r.Term || reply.Term != r.Term': ''
    "\tr.NextIndex[peer] = r.MatchIndex[peer] + 1\n\tall":
      "\tif stored >= r.NextIndex[peer] && stored <= r.Log.LastIndex() {\n\t\tr.NextIndex[peer] = stored + 1\n\t}\n\tall"
    'index > r.CommitIndex && r.Log': 'index > r.CommitIndex && index <= r.Log.LastIndex() && r.Log'
    ' && request.PrevLogIndex > r.MatchIndex[peer]': ' && request.PrevLogIndex > 0'
    "r.NextIndex[peer] <= r.MatchIndex[peer] {\n\t\t\tr.NextIndex[peer] = r.MatchIndex[peer] + 1":
      "r.NextIndex[peer] < 1 {\n\t\t\tr.NextIndex[peer] = 1"
keeps matchIndex:
  says: earlier term of the leader
  replace:
    "\t\tr.MatchIndex[peer] = 0\n": ''
    "\tr.NextIndex[peer] = r.MatchIndex[peer] + 1\n\tall":
      "\tif stored >= r.NextIndex[peer] && stored <= r.Log.LastIndex() {\n\t\tr.NextIndex[peer] = stored + 1\n\t}\n\tall"
    'index > r.CommitIndex && r.Log': 'index > r.CommitIndex && index <= r.Log.LastIndex() && r.Log'
    ' && request.PrevLogIndex > r.MatchIndex[peer]': ' && request.PrevLogIndex > 0'
    "r.NextIndex[peer] <= r.MatchIndex[peer] {\n\t\t\tr.NextIndex[peer] = r.MatchIndex[peer] + 1":
      "r.NextIndex[peer] < 1 {\n\t\t\tr.NextIndex[peer] = 1"
