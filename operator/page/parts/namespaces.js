const inWindow = () => `in the latest ${plural(node.totals.blocks, 'block')}`

views.namespaces = root => {
  const lead = el('p.lead')
  const nodeURL = new URL('.', location.origin + location.pathname).href
  const none = empty('No recent transactions', 'Send one with ',
    mono(`espresso client submit --url ${nodeURL} --namespace 42 --text hello`))
  const rows = grid([
    ['Namespace', 'fold', n => link('namespace/' + n.id, el('bdi', namespaceTitle(n.id)))],
    ['Transactions', 'r', n => num(n.num_transactions)],
    ['Share', 'w', n => [meter(n.share / 100), n.share.toFixed(1) + '%']],
    ['Size', 'r w', n => size(n.size)],
    ['Blocks', 'r w', n => num(n.blocks)],
    ['Last active', 'r', n => ago(n.last_timestamp_millis)]], n => 'namespace/' + n.id)
  put(root, head('Namespaces'), lead, el('section', rows.root, none))
  const update = () => {
    const { namespaces, num_namespaces: all } = node.totals
    setText(lead, 'Each rollup has a namespace, which it can read and verify without the others. ' +
      `${plural(all, 'namespace')} had transactions ${inWindow()}.` +
      (all > namespaces.length ? ` The table shows the ${namespaces.length} most active ones.` : ''))
    const parts = shares(namespaces.map(n => n.num_transactions))
    rows.show(namespaces.map((n, i) => ({ ...n, share: parts[i] })))
    rows.root.hidden = !namespaces.length
    none.hidden = namespaces.length > 0
  }
  return { update }
}

views.namespace = (root, id) => {
  const title = el('bdi')
  const lead = el('p.lead')
  const list = transactionList(id)
  put(root, head(title), lead, list.root)
  const update = () => {
    const n = node.totals.namespaces.find(n => String(n.id) === id)
    setText(title, namespaceName(id) ? namespaceTitle(id) : 'Namespace ' + id)
    setText(lead, n ? `${plural(n.num_transactions, 'transaction')} (${size(n.size)}) ${inWindow()}. ` +
      `The latest was ${ago(n.last_timestamp_millis)}.` : '')
  }
  return { ...list, update }
}
