const record = operator => node.operators[operator] || { blocks: 0, signed: 0, led: 0, last_signed_millis: 0 }
const ratio = (n, all) => all ? percent(n / all) : '–'
const attendanceShare = (e, column) => e.member && e.blocks
  ? shares([e.signed, e.blocks - e.signed - e.silent, e.silent])[column].toFixed(1) + '%' : '–'

views.operators = root => {
  const lead = el('p.lead')
  const bars = el('div.stack')
  let sum = 1
  let drawn = ''
  let parts = {}
  const rows = grid([
    ['Operator', '', m => operatorLink(m.operator)],
    ['Address', 'w mono', m => cut(m.operator, 8, 6)],
    ['Stake, ETH', 'r', m => ether(m.stake_gwei)],
    ['Share', 'r w', m => parts[m.operator]],
    ['In certificates', 'r', m => ratio(record(m.operator).signed, record(m.operator).blocks)],
    ['Proposed', 'r w', m => ratio(record(m.operator).led, record(m.operator).blocks)],
    ['Last signed', 'r w', m => el(silent(m.operator) ? 'b.bad' : 'span', ago(record(m.operator).last_signed_millis))],
    ['Version', 'r w', m => el('bdi', record(m.operator).version || '–')]], m => 'operator/' + m.operator)
  const pages = pager(offset => {
    node.offset = offset
    fetchTotals().then(update, update)
  })
  put(root, head('Operators'), lead, el('section',
    el('div.marks', el('span', '⅓ can halt'), el('span', '⅔ can finalize')), bars), el('section', rows.root, pages.root))

  const bar = m => {
    const a = el('a', { href: '#/operator/' + m.operator, title: name(m.operator) },
      m.stake_gwei > sum * 0.07 && el('bdi', name(m.operator)))
    a.style.width = m.stake_gwei / sum * 100 + '%'
    if (m.operator === node.status.operator) a.className = 'me'
    return a
  }
  const update = () => {
    const all = ranked()
    if (!all.length) return
    sum = stake(all)
    parts = stakeShares()
    const fewest = (share, reached = 0) => 1 + all.findIndex(m => (reached += Number(m.stake_gwei)) > sum * share)
    setText(lead, `${plural(all.length, 'operator')} with ${ether(sum)} ETH at stake. It takes at least ` +
      `${fewest(1 / 3)} of them to halt the chain, and ${fewest(2 / 3)} to finalize a block. ` +
      `The largest has ${parts[all[0].operator]} of the stake.`)
    rows.show(pages.slice(all))
    const largest = all.slice(0, pageSize)
    const now = sum + largest.map(m => m.operator + m.stake_gwei + name(m.operator)).join()
    if (now !== drawn) fill(bars, largest.map(bar))
    drawn = now
  }
  return { update, close: () => { node.offset = 0 } }
}

// attendance shows how often an operator signed in each epoch, like `espresso operator report`.
const attendance = id => {
  const lead = el('p.mut.sm')
  const rows = grid([
    ['Epoch', '', e => e.epoch],
    ['Since', '', e => clock(e.since_millis)],
    ['Blocks', 'r', e => num(e.blocks)],
    ['Signed', 'r', e => attendanceShare(e, 0)],
    ['Not included', 'r w', e => attendanceShare(e, 1)],
    ['Silent', 'r', e => e.silent ? el('b.bad', attendanceShare(e, 2)) : '–']])
  const spans = { '1h': 'Last hour', '24h': 'Last day', '168h': 'Last week' }
  const span = el('select', { 'aria-label': 'Period', onchange: () => load() },
    Object.entries(spans).map(([last, title]) => el('option', { value: last }, title)))
  span.value = '24h'
  const load = async () => {
    const { epochs } = await request(`v0/explorer/operator/${id}?last=${span.value}`)
    const all = key => epochs.reduce((sum, e) => sum + (e.member ? e[key] : 0), 0)
    setText(lead, `Signed ${ratio(all('signed'), all('blocks'))} of ${plural(all('blocks'), 'block')}. ` +
      'A certificate only needs two thirds of the stake, so it is normal to miss some. Silent means that the ' +
      'operator missed many in a row, because it was offline or slow.')
    rows.show(epochs.reverse())
  }
  const root = el('section', el('div.bar', el('h2', 'Attendance'), span), lead, rows.root)
  return { root, ready: load().catch(e => fill(root, errorBox(e))) }
}

views.operator = (root, id) => {
  const title = el('h1')
  const lead = el('p.lead')
  const info = el('div')
  let cases = []
  node.viewed = id
  // The share of certificates that include the operator. It is averaged over ten seconds, because an idle chain only
  // has one or two per second.
  const share = () => {
    const by = {}
    for (const b of node.blocks) {
      const s = by[Math.floor(b.timestamp_millis / 1000)] ??= [0, 0]
      s[0]++
      if (hasSigned(b, memberOf(id, members(b.epoch))?.index)) s[1]++
    }
    const recent = (t, k) => Array.from({ length: 10 }, (_, i) => by[t - i]?.[k] ?? 0).reduce((a, b) => a + b)
    return Object.keys(by).map(t => [t * 1000, recent(t, 1) / recent(t, 0)])
  }
  const certificates = plot('In certificates', t => {
    const at = t && share().find(([x]) => x === t)
    if (at) return [percent(at[1]), 'over ten seconds', '']
    return [ratio(record(id).signed, record(id).blocks), `of the last ${plural(record(id).blocks, 'block')}`,
      'A certificate often leaves out the slowest operators.']
  }, [{ kind: 'a', points: share }, { kind: '', points: share }], percent)
  const led = grid([
    ['Block', '', b => block(b.height)],
    ['Time', '', b => clock(b.timestamp_millis)],
    ['Signed by', 'w', b => `${b.signers.length} of ${members(b.epoch).length}`],
    ['Transactions', 'r', b => num(b.num_transactions)]], b => 'block/' + b.height, true)
  const attended = attendance(id)
  const own = account(id)
  const rest = el('div', el('section.pair', certificates.root, info), attended.root,
    section('Recently proposed blocks', led.root))
  put(root, el('div.head', title), lead, rest, own.root)

  const update = () => {
    const all = members()
    const m = memberOf(id)
    const o = record(id)
    setText(title, name(id))
    own.update()
    rest.hidden = !m
    if (!m) return setText(lead, all.length ? 'Not in the stake table of this epoch.' : '')
    const above = all.filter(x => Number(x.stake_gwei) > Number(m.stake_gwei)).length
    setText(lead, `${ether(m.stake_gwei)} ETH at stake, ${stakeShares()[id]} of the total, ` +
      `rank ${above + 1} of ${all.length}. Last signature in a certificate: ${ago(o.last_signed_millis)}.`)
    certificates.update()
    led.show(node.blocks.filter(b => members(b.epoch)[b.proposer]?.operator === id).slice(-8).reverse())
    const mine = cases.filter(c => c.operator === id).length
    if (String(getSelection())) return // do not discard the user's selection
    fill(info, el('div.bar', el('h2', 'Details')), facts([
      ['Address', mono(id)],
      ['Proposed', `${num(o.led)} of the last ${plural(o.blocks, 'block')}`],
      ...isFullNode() ? [] : [ // a full node is not in the peer-to-peer network
        ['Connection', o.connected ? 'connected to this node' : el('b.bad', 'not connected to this node')],
        ['Version', el('bdi', o.version || 'unknown')],
        ['Offenses', mine ? el('a.bad', { href: '#/evidence' }, plural(mine, 'case')) : 'none known']]]))
  }
  const known = request('v0/explorer/evidence').then(x => { cases = x }, () => {})
  return { ready: Promise.all([known, attended.ready, fetchTotals().catch(() => {})]), update }
}
