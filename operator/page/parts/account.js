// What this node's operator waits for, and what it was paid.
const awaited = {
  allocation: 'More stake counts',
  deallocation: 'Deallocated stake is free',
  withdrawal: 'A withdrawal can be completed',
  allocation_delay: 'The new allocation delay holds',
  leaving: 'The set that it left can slash no more',
  ejection: 'Anybody may remove it',
  joins: 'It votes',
  leaves: 'It stops voting',
  key: 'The new key votes',
  stake: 'It votes with its new stake'
}
const tokens = r => (Number(r.amount) / 10 ** r.decimals).toLocaleString('en', { maximumSignificantDigits: 6 })

const account = id => {
  const root = el('section.pair')
  const [waits, paid] = [el('p.mut.sm'), el('p.mut.sm')]
  const delays = grid([
    ['Then', '', d => awaited[d.kind] || d.kind],
    ['Ethereum block', 'r w', d => d.epochs ? '–' : num(d.ends_l1_block)],
    ['Time left', 'r', d => d.epochs ? many(d.epochs, 'epoch')
      : d.ends_millis > now() ? seconds(d.ends_millis - now()) : 'none']])
  const rewards = grid([
    ['From', '', r => new Date(r.start * 1000).toISOString().slice(0, 10)],
    ['For', '', r => many(r.duration_seconds / 86400, 'day')],
    ['Amount', 'r', r => [tokens(r), ' ', el('bdi', r.symbol || cut(r.token, 6, 4))]]])
  const list = (rows, all) => {
    rows.root.hidden = !all.length
    rows.show(all)
  }
  const show = a => {
    const all = [...a.changes, ...a.delays]
    const since = a.l1_block && `since Ethereum block ${num(a.from_l1_block)}`
    say(waits, !since ? 'Reading Ethereum…' : (all.length ? 'By finalised Ethereum; times are estimates.'
      : 'Nothing is under way.') + (a.complete ? '' : ` Departures and new allocation delays are known ${since}.`))
    say(paid, !since ? '' : a.rewards.length ? `For it and its stakers, ${since}.` : `None ${since}.`)
    list(delays, all)
    list(rewards, a.rewards)
    if (root.firstChild) return
    put(root, el('div', el('div.bar', el('h2', 'Delays')), waits, delays.root),
      el('div', el('div.bar', el('h2', 'Rewards')), paid, rewards.root))
  }
  const update = () => {
    if (id === node.status.operator) return ask('v0/explorer/account').then(show, () => {})
    if (!root.firstChild) put(root, el('p.mut.sm', 'Its own node shows its delays and rewards.'))
  }
  return { root, update }
}
