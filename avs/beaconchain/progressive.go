package beaconchain

// A progressive Merkle tree (EIP-7916) consists of subtrees with 1, 4, 16 and more leaves. Each subtree is the left
// child of a node whose right child covers all larger subtrees. Since Gloas, the state and most of its lists use such
// trees (EIP-7688).

// noLeaf is the index with which a caller only asks for the root.
const noLeaf = -1

// merkleizeProgressive returns the root of a progressive tree, and the Merkle branch of one leaf from the bottom up.
// depth is that of the first subtree.
func merkleizeProgressive(leaves []Root, depth, index int) (root Root, branch []Root) {
	if len(leaves) == 0 {
		return Root{}, nil
	}
	size := min(1<<depth, len(leaves))
	left, inLeft := merkleize(leaves[:size], depth, max(index, 0))
	right, inRight := merkleizeProgressive(leaves[size:], depth+2, index-size)
	switch {
	case index >= size:
		branch = append(inRight, left)
	case index >= 0:
		branch = append(inLeft[0], right)
	}
	return hashPair(left, right), branch
}

// merkleizeFields returns the root of a progressive container in which every field is active (EIP-7495), and the Merkle
// branch of one field.
func merkleizeFields(fields []Root, index int) (Root, []Root) {
	var active Root
	for i := range fields {
		active[i/8] |= 1 << (i % 8)
	}
	root, branch := merkleizeProgressive(fields, 0, index)
	return hashPair(root, active), append(branch, active)
}

// progressiveList returns the schema of a progressive list of fixed-size elements.
func progressiveList(element schema) schema {
	return schema{root: func(raw []byte) (Root, error) {
		leaves, err := element.leaves(raw)
		if err != nil {
			return Root{}, err
		}
		root, _ := merkleizeProgressive(leaves, 0, noLeaf)
		return hashPair(root, lengthRoot(len(raw)/element.size)), nil
	}}
}

func progressiveContainer(fields ...schema) schema {
	return containerWith(fields, func(roots []Root) Root {
		root, _ := merkleizeFields(roots, noLeaf)
		return root
	})
}
