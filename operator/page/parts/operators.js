const record = operator => node.operators[operator] || { blocks: 0, signed: 0, led: 0, last_signed_millis: 0 }
const ratio = (n, all) => all ? percent(n / all) : '–'

views.operators = root => {
  const lead = el('p.lead')
  const bars = el('div.stack')
  let sum = 1
  let drawn = ''
  const rows = grid([
    ['Operator', '', m => person(m.operator)],
    ['Address', 'w mono', m => cut(m.operator, 8, 6)],
    ['Stake, ETH', 'r', m => ether(m.stake_gwei)],
    ['Share', 'r w', m => percent(m.stake_gwei / sum)],
    ['In certificates', 'r', m => ratio(record(m.operator).signed, record(m.operator).blocks)],
    ['Led', 'r w', m => ratio(record(m.operator).led, record(m.operator).blocks)],
    ['Last signed', 'r w', m => el(silent(m.operator) ? 'b.bad' : 'span', ago(record(m.operator).last_signed_millis))],
    ['Program', 'r w', m => el('bdi', record(m.operator).version || '–')]], m => 'operator/' + m.operator)
  put(root, head('Operators'), lead, el('section',
    el('div.marks', el('span', '⅓ stop it'), el('span', '⅔ finalise')), bars), el('section', rows.root))

  const bar = m => {
    const a = el('a', { href: '#/operator/' + m.operator, title: name(m.operator) },
      m.stake_gwei > sum * 0.07 && el('bdi', name(m.operator)))
    a.style.width = m.stake_gwei / sum * 100 + '%'
    if (m.operator === node.status.operator) a.className = 'me'
    return a
  }
  const update = () => {
    const all = [...members()].sort((a, b) => b.stake_gwei - a.stake_gwei)
    if (!all.length) return
    sum = stake(all)
    const fewest = share => 1 + all.findIndex((m, i) => stake(all.slice(0, i + 1)) > sum * share)
    say(lead, `${many(all.length, 'operator')} with ${ether(sum)} ETH at stake. It takes ${fewest(1 / 3)} of them to ` +
      `stop the chain, and ${fewest(2 / 3)} to finalise a block. The largest has ${percent(all[0].stake_gwei / sum)}.`)
    rows.show(all)
    const now = all.map(m => m.operator + m.stake_gwei + name(m.operator)).join()
    if (now !== drawn) fill(bars, all.map(bar))
    drawn = now
  }
  return { update }
}

// attendance is what `espresso operator report` says: how often an operator signed, epoch by epoch, and why it did not.
const attendance = id => {
  const lead = el('p.mut.sm')
  const rows = grid([
    ['Epoch', '', e => num(e.epoch)],
    ['Since', '', e => clock(e.since_millis)],
    ['Blocks', 'r', e => num(e.blocks)],
    ['Signed', 'r', e => ratio(e.signed, e.member && e.blocks)],
    ['Not needed', 'r w', e => ratio(e.blocks - e.signed - e.silent, e.member && e.blocks)],
    ['Silent', 'r', e => e.silent ? el('b.bad', ratio(e.silent, e.blocks)) : '–']])
  const spans = { '1h': 'Hour', '24h': 'Day', '168h': 'Week' }
  const span = el('select', { 'aria-label': 'Span', onchange: () => load() },
    Object.entries(spans).map(([last, title]) => el('option', { value: last }, title)))
  span.value = '24h'
  const load = async () => {
    const { epochs } = await ask(`v0/explorer/operator/${id}?last=${span.value}`)
    const all = key => epochs.reduce((sum, e) => sum + (e.member ? e[key] : 0), 0)
    say(lead, `Signed ${ratio(all('signed'), all('blocks'))} of ${many(all('blocks'), 'block')}. Two thirds of the ` +
      'stake are enough; other votes are not needed. Silent: away, or too late each time.')
    rows.show(epochs.reverse())
  }
  const root = el('section', el('div.bar', el('h2', 'Attendance'), span), lead, rows.root)
  return { root, ready: load().catch(e => fill(root, problem(e))) }
}

views.operator = (root, id) => {
  const title = el('h1')
  const lead = el('p.lead')
  const info = el('div')
  let cases = []
  const index = () => members().findIndex(m => m.operator === id)
  // The share of certificates with its signature, over ten seconds each: an idle chain has one or two a second.
  const share = () => {
    const by = {}
    for (const b of node.blocks) {
      const s = by[Math.floor(b.timestamp_millis / 1000)] ??= [0, 0]
      s[0]++
      if (b.signers.some(i => members(b.epoch)[i]?.operator === id)) s[1]++
    }
    const lately = (t, k) => Array.from({ length: 10 }, (_, i) => by[t - i]?.[k] ?? 0).reduce((a, b) => a + b)
    return Object.keys(by).map(t => [t * 1000, lately(t, 1) / lately(t, 0)])
  }
  const certificates = plot('In certificates', t => {
    const at = t && share().find(([x]) => x === t)
    if (at) return [percent(at[1]), 'of ten seconds', '']
    return [ratio(record(id).signed, record(id).blocks), `of the last ${many(record(id).blocks, 'block')}`,
      'A certificate closes at two thirds of the stake, often without the slowest.']
  }, [{ kind: 'a', points: share }, { kind: '', points: share }], percent)
  const led = grid([
    ['Block', '', b => block(b.height)],
    ['Time', '', b => clock(b.timestamp_millis)],
    ['Signed by', 'w', b => `${b.signers.length} of ${members(b.epoch).length}`],
    ['Transactions', 'r', b => num(b.num_transactions)]], b => 'block/' + b.height, true)
  const attended = attendance(id)
  const own = account(id)
  const rest = el('div', el('section.pair', certificates.root, info), attended.root,
    part('Blocks that it led lately', led.root))
  put(root, el('div.head', title), lead, rest, own.root)

  const update = () => {
    const all = members()
    const m = all[index()]
    const o = record(id)
    say(title, name(id))
    own.update()
    rest.hidden = !m
    if (!m) return say(lead, all.length ? 'Not in the stake table of this epoch.' : '')
    const above = all.filter(x => Number(x.stake_gwei) > Number(m.stake_gwei)).length
    say(lead, `${ether(m.stake_gwei)} ETH at stake, ${percent(m.stake_gwei / stake(all))} of the total, ` +
      `number ${above + 1} of ${all.length}. Last signature in a certificate: ${ago(o.last_signed_millis)}.`)
    certificates.update()
    led.show(node.blocks.filter(b => members(b.epoch)[b.proposer]?.operator === id).slice(-8).reverse())
    const mine = cases.filter(c => c.operator === id).length
    if (String(getSelection())) return // somebody copies the address
    fill(info, el('div.bar', el('h2', 'Record')), facts([
      ['Address', mono(id)],
      ['Led', `${num(o.led)} of the last ${many(o.blocks, 'block')}`],
      ['Connection', o.connected ? 'up, as this node sees it' : el('b.bad', 'none with this node')],
      ['Program', el('bdi', o.version || 'unknown here')],
      ['Offences', mine ? el('a.bad', { href: '#/evidence' }, many(mine, 'case')) : 'none known']]))
  }
  const known = ask('v0/explorer/evidence').then(x => { cases = x }, () => {})
  return { ready: Promise.all([known, attended.ready]), update }
}
