package merge

// FoldTrees is [Typed.Fold] without its shortcut.
func (t *Typed[T]) FoldTrees(layers ...TypedLayer[T]) (T, Trace, error) { return t.foldTrees(layers) }
