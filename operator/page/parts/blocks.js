const range = (from, until) => ask(`v0/explorer/blocks/${from}/${until}`)
const signed = b => b.signers.length
  ? `Signed by ${b.signers.length} of ${members(b.epoch).length}, ${percent(shareOf(b.epoch, b.signers))} of the stake`
  : 'Signed with two thirds of the stake'

views.blocks = root => {
  const page = 25
  const look = 500 // blocks in one request
  let list = []
  let next = 0 // the highest height that was not looked at yet
  let top = 0
  const only = el('input', { type: 'checkbox', id: 'full', onchange: () => load(node.status.height) })
  const newer = button('', () => load(node.status.height))
  const older = button('Older blocks', () => load(next))
  const note = el('p.mut.sm')
  const rows = grid([
    ['Block', '', b => block(b.height)],
    ['Time', '', b => clock(b.timestamp_millis)],
    ['Led by', 'w', b => who(b.epoch, b.proposer)],
    ['Signed by', 'w', b => b.signers.length ? `${b.signers.length} of ${members(b.epoch).length}` : '–'],
    ['Size', 'r w', b => b.size ? size(b.size) : '–'],
    ['Transactions', 'r', b => b.pruned ? 'pruned' : b.num_transactions ? num(b.num_transactions) : '–'],
    ['Ethereum', 'r', b => postedWith(b.height) ? 'yes' : el('span.mut', 'soon')]], b => 'block/' + b.height, true)

  const load = async from => {
    const found = []
    let until = from + 1
    for (let turn = 0; turn < 8 && until > 0 && found.length < page; turn++) {
      const low = Math.max(0, until - (only.checked ? look : page))
      found.push(...(await range(low, until)).reverse().filter(b => !only.checked || b.num_transactions || b.pruned))
      until = low
    }
    list = found.slice(0, page)
    next = found.length > page ? list.at(-1).height - 1 : until - 1
    if (from === node.status.height) top = from
    say(note, list.length ? '' : `No transaction from block ${num(next + 1)} to ${num(from)}.`)
    older.hidden = next < 0
    update()
  }
  const update = () => {
    rows.show(list)
    newer.hidden = node.status.height <= top
    say(newer, `Show ${many(node.status.height - top, 'newer block')}`)
  }
  put(root, head('Blocks'), el('section',
    el('div.bar', el('label.sm', { for: 'full' }, only, ' Only with transactions'), newer), rows.root, note,
    el('div.bar', el('span'), older)))
  return { ready: first.then(() => load(node.status.height)).catch(e => fill(root, problem(e))), update }
}

const onEthereum = b => {
  const title = 'On Ethereum'
  const c = postedWith(b.height)
  if (!c) {
    const due = postedEvery() && posts().at(-1).timestamp * 1000 + postedEvery() - now()
    return [false, title, 'With the next checkpoint' + (due > 0 ? ', in about ' + seconds(due) : '')]
  }
  if (!c.exact) return [true, title, 'Below checkpoint ' + num(c.height)]
  const later = seconds(c.timestamp * 1000 - b.timestamp_millis)
  return [true, title, `Checkpoint ${num(c.height)}, ${later} later, in `, mono(cut(c.tx, 8, 4))]
}

const spacesOf = list => list.length
  ? el('table', el('tbody', list.map(n => el('tr', el('td', space(n.id)),
    el('td.r', many(n.num_transactions, 'transaction')), el('td.r', size(n.size))))))
  : el('p.mut', 'None in this block.')
const contentOf = (b, { error, transactions: list }) => {
  if (error) return problem(error)
  if (!list.length) return empty('An empty block', 'Leaders propose one to finalise what came before.')
  const txs = transactions(['Namespace', 'r w', t => space(t.namespace)])
  txs.show(list)
  const rest = b.num_transactions - list.length
  return [txs.root, rest > 0 && el('p.mut.sm', `And ${num(rest)} more.`)]
}

views.block = (root, id) => {
  const rail = el('div')
  let b = null
  let ahead = false
  const signers = grid([
    ['Operator', '', m => person(m.operator)],
    ['Stake, ETH', 'r', m => ether(m.stake_gwei)],
    ['', 'r', m => b.proposer === m.index ? 'led'
      : b.signers.includes(m.index) ? 'signed' : el('span.mut', 'not needed')]])
  const load = async () => {
    const path = /^\d+$/.test(id) ? id : 'hash/' + encodeURIComponent(id)
    const f = (await ask('v0/availability/header/' + path)).fields
    const [[summary], inside] = await Promise.all([range(f.height, f.height + 1),
      ask('v0/explorer/contents/' + f.height).catch(error => ({ error, namespaces: [] }))])
    b = summary
    fill(root,
      head('Block ' + num(f.height), el('span.mut', clock(f.timestamp_millis)), el('span.go',
        f.height > 0 && link('block/' + (f.height - 1), 'Previous'), link('block/' + (f.height + 1), 'Next'))),
      rail,
      part(b.pruned ? 'Transactions' : many(b.num_transactions, 'transaction'), contentOf(b, inside)),
      el('div.pair', part('Certificate', signers.root), part('Namespaces',
        b.pruned ? el('p.mut', 'Pruned.') : spacesOf(inside.namespaces))),
      el('section', facts([
        ['Parent', link('block/' + f.parent, mono(f.parent))],
        ['Payload', size(f.payload_size), ' under ', mono(f.payload_commitment)],
        ['Slot', `epoch ${num(f.slot.epoch)}, era ${num(f.slot.era)}, view ${num(f.slot.view)}`],
        ['Ethereum seen', 'block ', num(f.l1_finalized.number)],
        ['Raw', el('a', { href: 'v0/availability/leaf/' + f.height }, 'leaf'), ', ',
          el('a', { href: 'v0/checkpoint/' + f.height }, 'proof of finality')]])))
    update()
  }
  const update = () => {
    if (ahead && Number(id) <= node.status.height) start()
    if (!b) return
    certify(b).then(x => { b = x })
    fill(rail, steps([[true, 'Proposed', 'By ', who(b.epoch, b.proposer)], [true, 'Final', signed(b)], onEthereum(b)]))
    signers.show(members(b.epoch).map((m, index) => ({ ...m, index })))
  }
  const start = () => {
    ahead = false
    return first.then(load).catch(e => {
      const height = /^\d+$/.test(id)
      ahead = e.code === 404 && height && Number(id) > node.status.height
      fill(root, head('Block ' + cut(height ? num(id) : id, 14, 6)), el('section', ahead
        ? empty('Not decided yet', `The latest block is ${num(node.status.height)}. This one appears here by itself.`)
        : problem(e)))
    })
  }
  return { ready: start(), update }
}
// A block's certificate is known when its child is decided.
const certify = async b => b.signers.length || node.status.height <= b.height
  ? b : (await range(b.height, b.height + 1).catch(() => [b]))[0]
