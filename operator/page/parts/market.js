const eth = wei => (Number(wei) / 1e18).toLocaleString('en', { maximumSignificantDigits: 4 }) + '\xa0ETH'
const address = hex => el('span.mono', { title: hex }, cut(hex, 6, 4))
const addresses = list => list.map((hex, i) => [i ? ', ' : '', address(hex)])
const disputeText = {
  contradicted: d => [el('b.bad', 'Contradicted itself'), `, and lost ${eth(d.amount_wei)} of its bond`],
  challenged: d => ['Preconfirmation ', d.number, ' was challenged by ', address(d.account)],
  answered: d => `Preconfirmation ${d.number} was proven to be in time`,
  broken: d => [el('b.bad', 'Broke its promises'), ', starting with preconfirmation ', d.number],
  compensated: d => [`Paid ${eth(d.amount_wei)} to `, address(d.account)]
}

// marketTable returns a table with the given rows, or a note if there are none.
function marketTable (rows, none, columns) {
  const table = grid(columns)
  table.show(rows)
  return rows.length ? table.root : el('p.mut', none)
}

function marketGroup (m, g) {
  const current = Math.floor((now() / 1000 - m.genesis) / m.round_seconds)
  const rounds = g.rounds.filter(r => r.round >= current).flatMap(r => {
    const unsold = g.sellers.map(s => s.seller).filter(s => !r.rights.some(right => right.sellers.includes(s)))
    return [...r.rights, ...unsold.length ? [{ sellers: unsold }] : []].map(right => ({ ...r, ...right }))
  })
  return [
    section('Current and coming rounds', marketTable(rounds, 'This data is outdated.', [
      ['Round', '', r => [num(r.round), r.round === current && el('b', ' (now)')]],
      ['Starts', 'w', r => clock((m.genesis + r.round * m.round_seconds) * 1000)],
      ['Rollups of', '', r => addresses(r.sellers)],
      ['Holder', '', r => r.holder ? address(r.holder)
        : el('span.mut', r.unsettled ? 'awaits settlement' : 'not sold')],
      ['Price', 'r', r => r.holder && eth(r.price_wei)]])),
    section(`Prices for period ${num(g.open_period)}`, facts([
      ['Sale', `${g.lottery ? 'Lottery' : 'Auction'}, until ${clock(g.bidding_ends * 1000)}`],
      ...g.sellers.map(s => ['Seller', copyable(s.seller)]),
      ['Bond of a buyer', eth(g.bond_wei)],
      ['Ethereum’s proposer', g.premium_percent ? `Can buy its round for ${g.premium_percent}% more` : 'Cannot buy'],
      ...g.sellers.map(s => [['Reserve of ', address(s.seller)], s.reserve_wei ? eth(s.reserve_wei) : 'Not for sale'])
    ]), marketTable(g.bids, 'There are no bids yet.', [
      ['Rollups of', '', b => addresses(b.sellers)],
      ['Bidder', '', b => g.lottery ? plural(b.tickets, 'ticket') : address(b.buyer)],
      [g.lottery ? 'Sum of the bids' : 'Highest bid', 'r', b => eth(b.total_wei)]]),
    g.bundles > g.bids.length && el('p.mut', `${g.bundles - g.bids.length} more bundles have bids.`))]
}

views.market = (root, id) => {
  const box = el('div')
  put(root, head('Market'), el('p.lead', 'Rollups sell the right to order their transactions, one round at a time. ' +
    'The holder of a round promises results before they are final, and pays for broken promises from its bond.'), box)
  const draw = m => el('div',
    m.groups > 1 && el('p', `Group ${m.group.id} of ${num(m.groups)}. `,
      m.group.id > 1 && link('market/' + (m.group.id - 1), 'Previous'), ' ',
      m.group.id < m.groups && link('market/' + (m.group.id + 1), 'Next')),
    m.group ? marketGroup(m, m.group) : empty('No sellers', 'No rollup sells its ordering right yet.'),
    section('Broken promises', marketTable(m.disputes, 'No promise was disputed in the last week.', [
      ['Round', '', d => num(d.round)],
      ['Preconfer', '', d => address(d.preconfer)],
      ['Event', '', d => disputeText[d.kind](d)],
      ['Ethereum block', 'r w', d => el('span', { title: d.tx }, num(d.l1_block))]])),
    m.data_price_gwei_per_kib !== null && section('Data', el('p', 'This operator charges builders ' +
      `${num(m.data_price_gwei_per_kib)} gwei per KiB. Half of each block, and all unsold space, is free.`)),
    el('p.mut.sm', `As of the finalized Ethereum block ${num(m.l1_block)}. Newer bids and disputes are not shown.`))
  let loading
  const update = () => loading ||= request('v0/explorer/market?group=' + encodeURIComponent(id || 1))
    .then(draw, e => e.code === 404 && !id ? empty('No marketplace', 'This node knows no marketplace contract.')
      : errorBox(e))
    .then(content => replace(box, content)).finally(() => { loading = null })
  return { ready: nodeReady.then(update), update }
}
