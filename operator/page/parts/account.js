// The pending delays and the rewards of this node's operator.
const delayEvents = {
  allocation: 'The new allocation takes effect',
  deallocation: 'The deallocated stake is released',
  withdrawal: 'A withdrawal can be completed',
  allocation_delay: 'The new allocation delay takes effect',
  leaving: 'The former operator set can no longer slash',
  ejection: 'Anyone can complete the ejection',
  joins: 'The operator starts voting',
  leaves: 'The operator stops voting',
  key: 'The new key becomes active',
  stake: 'The new stake becomes active'
}
const tokens = r => (Number(r.amount) / 10 ** r.decimals).toLocaleString('en', { maximumSignificantDigits: 6 })

const account = id => {
  const root = el('section.pair')
  const [waits, paid] = [el('p.mut.sm'), el('p.mut.sm')]
  const delays = grid([
    ['Event', 'fold', d => delayEvents[d.kind] || d.kind],
    ['Ethereum block', 'r w', d => d.epochs ? '–' : num(d.ends_l1_block)],
    ['Time left', 'r', d => d.epochs ? plural(d.epochs, 'epoch')
      : d.ends_millis > now() ? seconds(d.ends_millis - now()) : 'none']])
  const rewards = grid([
    ['Start', '', r => new Date(r.start * 1000).toISOString().slice(0, 10)],
    ['Duration', '', r => plural(r.duration_seconds / 86400, 'day')],
    ['Amount', 'r', r => [tokens(r), ' ', el('bdi', r.symbol || cut(r.token, 6, 4))]]])
  const list = (rows, all) => {
    rows.root.hidden = !all.length
    rows.show(all)
  }
  const show = a => {
    const all = [...a.changes, ...a.delays]
    const since = a.l1_block && `since Ethereum block ${num(a.from_l1_block)}`
    setText(waits, !since ? 'Reading Ethereum…'
      : (all.length ? 'Based on finalized Ethereum blocks. Times are estimates.' : 'No changes are pending.') +
      (a.complete ? '' : ` Departures and new allocation delays are known ${since}.`))
    setText(paid, !since ? ''
      : a.rewards.length ? `Rewards for the operator and its stakers ${since}.` : `No rewards ${since}.`)
    list(delays, all)
    list(rewards, a.rewards)
    if (root.firstChild) return
    put(root, el('div', el('div.bar', el('h2', 'Delays')), waits, delays.root),
      el('div', el('div.bar', el('h2', 'Rewards')), paid, rewards.root))
  }
  const update = () => {
    if (id === node.status.operator) return request('v0/explorer/account').then(show, () => {})
    if (root.firstChild) return
    put(root, el('p.mut.sm', 'Pending delays and rewards are only shown on the operator’s own node.'))
  }
  return { root, update }
}
