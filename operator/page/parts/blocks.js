const blockRange = (from, until) => request(`v0/explorer/blocks/${from}/${until}`)
const signedBy = b => b.signers.length
  ? `Signed by ${b.signers.length} of ${members(b.epoch).length}, ${percent(shareOf(b.epoch, b.signers))} of the stake`
  : 'Signed by more than two thirds of the stake'

views.blocks = root => {
  const page = 25
  const scanSize = () => Math.max(page, Math.min(500, 2 ** 18 / members().length | 0)) // blocks in one request
  let list = []
  let next = 0 // the highest height that has not been read
  let top = Infinity // the node's height when the newest page was loaded
  const only = el('input', { type: 'checkbox', id: 'full', onchange: () => load() })
  const newer = button('', () => load())
  const older = button('Older blocks', () => load(next))
  const note = el('p.mut.sm')
  const rows = grid([
    ['Block', '', b => block(b.height)],
    ['Time', '', b => clock(b.timestamp_millis)],
    ['Proposer', 'w', b => operatorAt(b.epoch, b.proposer)],
    ['Signed by', 'w', b => b.signers.length ? `${b.signers.length} of ${members(b.epoch).length}` : '–'],
    ['Size', 'r w', b => b.size ? size(b.size) : '–'],
    ['Transactions', 'r', b => b.pruned ? 'pruned' : b.num_transactions ? num(b.num_transactions) : '–'],
    ['Checkpoint', 'r w', b => checkpoints().at(-1)?.height >= b.height ? 'posted'
      : el('span.mut', node.totals.no_l1 ? 'unknown' : 'pending')]], b => 'block/' + b.height, true)

  const load = async start => {
    const from = start ?? node.status.height
    const found = []
    let until = from + 1
    for (let step = 0; step < 8 && until > 0 && found.length < page; step++) {
      const low = Math.max(0, until - (only.checked ? scanSize() : page))
      const range = await blockRange(low, until)
      found.push(...range.reverse().filter(b => !only.checked || b.num_transactions || b.pruned))
      until = low
    }
    list = found.slice(0, page)
    next = found.length > page ? list.at(-1).height - 1 : until - 1
    if (start === undefined) top = from
    setText(note, list.length ? '' : `There are no transactions from block ${num(next + 1)} to ${num(from)}.`)
    older.hidden = next < 0
    update()
  }
  const update = () => {
    rows.show(list)
    newer.hidden = node.status.height <= top
    setText(newer, `Show ${plural(node.status.height - top, 'newer block')}`)
  }
  put(root, head('Blocks'), el('section',
    el('div.bar', el('label.sm.nw', { for: 'full' }, only, ' Only with transactions'), newer), rows.root, note,
    el('div.pager', older)))
  return { ready: nodeReady.then(() => load()).catch(e => fill(root, errorBox(e))), update }
}

// The node only lists the latest checkpoints. An older block gets the oldest of them, which proves it as well.
const checkpointStep = b => {
  const title = 'Checkpoint on Ethereum'
  if (!checkpoints().length) return [false, title, noCheckpoints()]
  const i = checkpoints().findIndex(c => c.height >= b.height)
  if (i < 0) return [false, title, 'Waiting for the next checkpoint to become final on Ethereum']
  const c = checkpoints()[i]
  return [true, title, 'Proven by the checkpoint at block ', block(c.height), ` in Ethereum block ${num(c.l1_block)}`,
    i > 0 ? `, ${seconds(c.timestamp * 1000 - b.timestamp_millis)} later` : ', and possibly by an earlier one',
    el('span.wrap', copyable(c.tx))]
}

const spacesOf = list => list.length
  ? el('table', el('tbody', list.map(n => el('tr', el('td', namespaceLink(n.id)),
    el('td.r', plural(n.num_transactions, 'transaction')), el('td.r', size(n.size))))))
  : el('p.mut', 'None in this block.')
const contentOf = (b, { error, transactions: list }) => {
  if (error) return errorBox(error)
  if (!list.length) return empty('This block is empty', 'Leaders propose empty blocks to finalize earlier ones.')
  const txs = transactionTable([['Namespace', 'w', t => namespaceLink(t.namespace)]])
  txs.show(list)
  const rest = b.num_transactions - list.length
  return [txs.root, rest > 0 && el('p.mut.sm', `${num(rest)} more are not shown.`)]
}

views.block = (root, id) => {
  const rail = el('div')
  let b = null
  let ahead = false
  const signers = grid([
    ['Operator', '', m => operatorLink(m.operator)],
    ['Stake, ETH', 'r', m => ether(m.stake_gwei)],
    ['', 'r', m => b.proposer === m.index ? 'proposed'
      : hasSigned(b, m.index) ? 'signed' : el('span.mut', 'not included')]])
  const pages = pager(() => update())
  const load = async () => {
    const path = /^\d+$/.test(id) ? id : 'hash/' + encodeURIComponent(id)
    const { hash, header: { fields: f } } = await request('v0/availability/leaf/' + path)
    const [[summary], inside] = await Promise.all([blockRange(f.height, f.height + 1),
      request('v0/explorer/contents/' + f.height).catch(error => ({ error, namespaces: [] }))])
    // The list route adds the format of each transaction. The previews of the contents remain if it fails.
    if (inside.transactions?.length === summary.num_transactions && summary.num_transactions) {
      await request(`v0/explorer/transactions?before=${f.height + 1}&lowest=${f.height}&limit=100`).then(page => {
        if (page.transactions.length === summary.num_transactions) inside.transactions = page.transactions.reverse()
      }, () => {})
    }
    b = summary
    fill(root,
      head('Block ' + num(f.height), el('span.mut', clock(f.timestamp_millis)), el('span.go',
        f.height > 0 && link('block/' + (f.height - 1), 'Previous'), link('block/' + (f.height + 1), 'Next'))),
      el('p.lead.id.wrap', copyable(hash)), rail,
      section(b.pruned ? 'Transactions' : plural(b.num_transactions, 'transaction'), contentOf(b, inside)),
      el('div.pair', section('Certificate', signers.root, pages.root), section('Namespaces',
        b.pruned ? el('p.mut', 'This node no longer stores the payload.') : spacesOf(inside.namespaces))),
      el('section', facts([
        ['Parent', copyable(f.parent, link('block/' + f.parent, mono(f.parent)))],
        ['Payload size', size(f.payload_size)],
        ['Payload commitment', copyable(f.payload_commitment)],
        ['Slot', `epoch ${f.slot.epoch}, era ${f.slot.era}, view ${f.slot.view}`],
        ['Finalized L1 block', num(f.l1_finalized.number)],
        ['JSON', el('a', { href: 'v0/availability/leaf/' + f.height }, 'leaf'), ', ',
          el('a', { href: 'v0/checkpoint/' + f.height }, 'proof of finality')]])))
    update()
  }
  const update = () => {
    if (ahead && Number(id) <= node.status.height) start()
    if (!b) return
    withSigners(b).then(x => { b = x })
    replace(rail, steps([[true, 'Proposed', 'By ', operatorAt(b.epoch, b.proposer)],
      [true, 'Final', signedBy(b)], checkpointStep(b)]))
    signers.show(pages.slice(members(b.epoch)))
  }
  const start = () => {
    ahead = false
    return nodeReady.then(load).catch(e => {
      const height = /^\d+$/.test(id)
      ahead = e.code === 404 && height && Number(id) > node.status.height
      fill(root, head('Block ' + cut(height ? num(id) : id, 14, 6)), el('section', ahead
        ? empty('Not decided yet', `The latest block is ${num(node.status.height)}. This page updates automatically.`)
        : errorBox(e)))
    })
  }
  return { ready: start(), update }
}
// A block's signers are only known once its child has been decided.
const withSigners = async b => b.signers.length || node.status.height <= b.height
  ? b : (await blockRange(b.height, b.height + 1).catch(() => [b]))[0]
