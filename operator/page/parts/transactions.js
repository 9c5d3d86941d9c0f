// The number of requests after which a list or a search stops and asks whether to continue.
const maxScanSteps = 25
const skippedNote = n => n ? ` The node could not read ${plural(n, 'block')} in this range.` : ''

// transactionList shows pages of transactions, newest first. The namespace is optional.
function transactionList (namespace) {
  const pageSize = 25
  const rows = transactionTable([
    ['Time', '', t => clock(t.timestamp_millis)],
    ['Block', 'w', t => block(t.block_height)],
    ...namespace ? [] : [['Namespace', 'w', t => namespaceLink(t.namespace)]]])
  const note = el('div.mut.sm.note', { role: 'status' })
  const cursors = [] // the start of each page up to the current one
  let next = ''
  let closed = false
  const newest = button('Newest', () => load(cursors.length = 0))
  const newer = button('Newer', () => load(cursors.splice(-2)[0]))
  const older = button('Older', () => load(next))
  const load = async start => {
    cursors.push(next = start || String(node.status.height + 1))
    newest.disabled = newer.disabled = older.disabled = true
    const found = []
    let skipped = 0
    try {
      for (let step = 0; step < maxScanSteps && next && found.length < pageSize && !closed; step++) {
        fill(note, `Reading the blocks below ${num(parseInt(next))}…`)
        const page = await request(`v0/explorer/transactions?before=${next}&limit=${pageSize - found.length}` +
          (namespace ? '&namespace=' + encodeURIComponent(namespace) : ''))
        found.push(...page.transactions)
        next = page.next
        skipped += page.skipped
        rows.show(found)
        rows.root.hidden = !found.length
      }
      fill(note, !next ? `This node stores no ${found.length || cursors.length > 1 ? 'older ' : ''}transactions` +
        (namespace ? ' in this namespace.' : '.')
        : found.length < pageSize && `Searched back to block ${num(parseInt(next))}.`, skippedNote(skipped))
    } catch (error) { fill(note, errorBox(error)) }
    newest.disabled = false
    newer.disabled = cursors.length < 2
    older.disabled = !next
  }
  const root = el('section', rows.root, note, el('div.pager', newest, newer, older))
  return { root, ready: nodeReady.then(() => load()), close: () => { closed = true } }
}

views.transactions = root => {
  const list = transactionList()
  put(root, head('Transactions'), el('p.lead', 'Transactions in all namespaces, newest first. To find a rollup ' +
    'transaction, paste its Ethereum hash into the search box.'), list.root)
  return { ...list, update: () => {} }
}
