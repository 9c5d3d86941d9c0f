package model

// reach visits every state that the steps of next can reach from start. It returns their number, and one state for each
// invariant that is violated. The function law returns the name of an invariant that a state violates, or "".
func reach[S comparable](start S, next func(S) []S, law func(S) string) (states int, broken map[string]S) {
	seen, queue, broken := map[S]bool{start: true}, []S{start}, map[string]S{}
	for ; len(queue) > 0; queue = queue[1:] {
		if name := law(queue[0]); name != "" {
			if _, known := broken[name]; !known {
				broken[name] = queue[0]
			}
			continue
		}
		for _, s := range next(queue[0]) {
			if !seen[s] {
				seen[s], queue = true, append(queue, s)
			}
		}
	}
	return len(seen), broken
}
