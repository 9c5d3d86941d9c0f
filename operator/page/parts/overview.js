// A view builds its elements once. It returns update, which is called every second, and optionally ready, a promise
// for its first data, and close.
const views = {}

views[''] = root => {
  const title = el('h1', 'Connecting to the node…')
  const lead = el('p.lead')
  const self = el('div.self')
  const ethereum = el('div')
  const epoch = epochProgress()
  const live = band()
  const charts = activityCharts()
  const latest = latestTransactions()
  const blocks = grid([
    ['Block', '', b => block(b.height)],
    ['Time', '', b => clock(b.timestamp_millis)],
    ['Proposer', 'w', b => operatorAt(b.epoch, b.proposer)],
    ['Transactions', 'r', b => b.pruned ? 'pruned' : num(b.num_transactions)]], b => 'block/' + b.height, true)
  const spaces = grid([
    ['Namespace', '', n => namespaceLink(n.id)],
    ['Transactions', 'r', n => num(n.num_transactions)],
    ['Size', 'r w', n => size(n.size)],
    ['Last active', 'r', n => ago(n.last_timestamp_millis)]], n => 'namespace/' + n.id)
  const titled = (text, to) => el('div.bar', el('h2', text), el('a.sm', { href: '#/' + to }, 'View all'))

  put(root,
    el('div.top', el('div', title, lead, epoch.root), self),
    el('section', el('div.bar', el('h2', 'Signers of the latest blocks'), legend(), live.hold), live.root, live.rest),
    el('section.pair', el('div', titled('Latest blocks', 'blocks'), blocks.root),
      el('div', titled('Latest transactions', 'transactions'), latest.root)),
    charts.root,
    el('section.pair', ethereum, el('div', titled('Namespaces', 'namespaces'), spaces.root, submitForm())))

  const checkpointRows = grid([
    ['Up to block', '', c => block(c.height)],
    ['Posted', '', c => ago(c.timestamp * 1000)],
    ['Ethereum block', 'r w', c => num(c.l1_block)],
    ['Transaction', 'r', c => el('span.mono', { title: c.tx }, cut(c.tx, 8, 4))]], c => 'block/' + c.height, true)
  const checkpointNote = el('p.mut.sm.note')
  put(ethereum, el('div.bar', el('h2', 'Checkpoints on Ethereum')), checkpointRows.root, checkpointNote)

  const update = () => {
    setText(title, headline())
    setText(lead, subline())
    epoch.update()
    fill(self, isFullNode() ? fullNodeStatus() : operatorStatus(), problems())
    live.update()
    blocks.show(node.blocks.slice(-5).reverse())
    latest.update()
    charts.update()
    spaces.show(node.totals.namespaces.slice(0, 5))
    checkpointRows.show(checkpoints().slice(-5).reverse())
    checkpointRows.root.hidden = !checkpoints().length
    setText(checkpointNote, !checkpoints().length ? noCheckpoints()
      : 'A checkpoint proves a block and all earlier blocks to Ethereum.' +
        (checkpointInterval() ? ` One is posted about every ${seconds(checkpointInterval())}.` : ''))
  }
  return { update, close: live.close }
}

function epochProgress () {
  const [bar, position, next] = [el('i'), el('span'), el('span.mut')]
  const update = () => {
    const t = stakeTable(node.status.epoch)
    if (!t?.blocks) return
    const done = Math.max(0, Math.min(t.blocks, node.status.height - node.status.epoch * t.blocks))
    const speed = rate('blocks')
    bar.style.transform = `scaleX(${done / t.blocks})`
    setText(position, `Epoch ${node.status.epoch}, block ${num(done)} of ${num(t.blocks)}`)
    setText(next, speed && !stalled() ? 'next epoch in ' + seconds((t.blocks - done) / speed * 1000) : '')
  }
  return { root: el('div.epoch', el('div.track', bar), el('div.sm', position, next)), update }
}

// latestTransactions reloads only if the totals show a newer block with transactions. All viewers then request the
// same page, which the node caches.
function latestTransactions () {
  const rows = grid([
    ['Transaction', '', t => link('tx/' + t.hash, mono(cut(t.hash, 9, 4)))],
    ['Namespace', '', t => namespaceLink(t.namespace)],
    ['Content', 'cut', preview]], t => 'tx/' + t.hash)
  const note = el('p.mut.sm.note')
  let loaded = 0
  let busy = false
  const update = () => {
    const newest = Math.max(0, ...node.totals.namespaces.map(n => n.last_height))
    rows.root.hidden = !loaded
    setText(note, loaded ? '' : newest ? 'Loading…' : `There are no transactions ${inWindow()}.`)
    if (busy || newest <= loaded) return
    busy = true
    request(`v0/explorer/transactions?limit=5&before=${newest + 1}`).then(page => {
      loaded = newest
      rows.show(page.transactions)
      update()
    }, () => {}).finally(() => { busy = false })
  }
  return { root: [rows.root, note], update }
}

function headline () {
  const speed = rate('blocks')
  if (!node.blocks.length) return 'Waiting for the first blocks'
  if (stalled()) return (isFullNode() ? 'The latest block on this node is ' : 'The latest block is ') +
    seconds(sinceLastBlock()) + ' old'
  const finality = node.status.commit_latency_p50_ms // only operators measure it
  const pace = !speed ? 'block ' + num(node.status.height)
    : speed >= 1.5 ? round(speed) + ' blocks per second' : 'one block every ' + duration(1000 / speed)
  return 'Live: ' + pace + (finality ? ', final in ' + duration(finality) : '')
}
const subline = () => !stalled()
  ? `${plural(members().length, 'operator')} with ${ether(stake(members()))} ETH at stake on chain ` +
    `${node.status.chain_id}. ${plural(node.status.transactions, 'transaction')} so far.`
  : isFullNode() ? 'This node is still syncing, cannot reach its sources, or the chain has stalled.'
    : 'New blocks need the votes of more than two thirds of the stake. Decided blocks remain final.'
const legend = () => el('div.key', el('span', el('i.l'), 'proposed'), el('span', el('i'), 'signed'),
  el('span', { title: 'A certificate only needs two thirds of the stake, so later votes are left out.' },
    el('i.o'), 'not in the certificate'))

const servicesDown = () => node.services.filter(x => x.status === 'Down')
const statusTitle = (healthy, who, state) => el('h2', el('i.dot.' + (healthy ? 'up' : 'down')), who,
  el('span.mut', state))

const fullNodeStatus = () => [
  statusTitle(!stalled() && !servicesDown().length, el('bdi', node.status.name), 'full node'),
  el('p.mut.sm', 'This node verifies and stores the chain. It has no stake and does not vote.')]

function operatorStatus () {
  const s = node.status
  const o = node.operators[s.operator]
  const signing = s.member && o && node.totalsTime - o.last_signed_millis < 15000 && !stalled()
  const state = !s.member ? 'following the chain' : signing ? 'voting' : stalled() ? 'waiting for a quorum'
    : servicesDown().length ? 'not voting' : 'not in recent certificates'
  return [
    statusTitle(signing && !servicesDown().length, operatorLink(s.operator), state),
    el('p.mut.sm', s.member && o
      ? ['Last signature in a certificate: ' + ago(o.last_signed_millis), el('br'),
          s.role === 'hub' || s.role === 'leaf' ? `A ${s.role} in this epoch, with ${plural(s.peers, 'peer')}`
            : `Connected to ${num(s.peers)} of ${plural(members().length - 1, 'other operator')}`]
      : 'Not in the stake table of this epoch')]
}

// problems lists failing services, required actions and recent errors. It only reports that all is well if there are
// none of these.
function problems () {
  const items = [
    node.services.filter(x => x.status !== 'Up').map(x => el('li.sm',
      el(x.status === 'Down' ? 'b.bad' : 'b', x.name + ': '), node.reasons[x.id] || x.status)),
    requiredActions(),
    node.status.faults.slice(0, 3).map(f =>
      el('li.sm.mut.wrap', clock(Date.parse(f.at)), ' ', mono(f.reason), ' ', el('bdi', f.detail)))].flat()
  return el('ul', items.length || stalled() ? items : el('li.sm', 'No problems detected.'))
}
function requiredActions () {
  const out = []
  const { release, outdated } = node.status.upgrade
  const eject = node.totals.ejection
  if (eject) {
    out.push(el('li', el('b.bad', 'Your operator is being ejected. '),
      eject.for_stake ? 'Increase your stake' : 'Cancel the ejection',
      ` within ${plural(Math.max(0, eject.after_l1_block - eject.l1_block), 'Ethereum block')}: `,
      mono('espresso operator ' + (eject.for_stake ? 'stake' : 'contest'))))
  }
  if (release && (release.version !== node.status.version || outdated)) {
    const left = Date.parse(release.deadline) - now()
    out.push(el('li', 'Install version ', el('b', el('bdi', release.version)),
      left > 0 ? ' within ' + seconds(left) : ' now'))
  }
  return out
}

// submitForm lets a visitor send a test transaction.
function submitForm () {
  const hint = 'Send a test message to namespace 42'
  const text = el('input.in',
    { type: 'text', maxlength: '200', placeholder: hint, 'aria-label': hint, autocomplete: 'off' })
  const failure = el('p.sm.bad', { role: 'status' })
  const onsubmit = async e => {
    e.preventDefault()
    const bytes = new TextEncoder().encode(text.value || 'Hello at ' + clock(now()))
    const body = JSON.stringify({ namespace: 42, payload: btoa(String.fromCharCode(...bytes)) })
    try {
      location.hash = '#/tx/' + await request('v0/submit/submit',
        { method: 'POST', headers: { 'content-type': 'application/json' }, body })
    } catch (error) { setText(failure, errorText(error)) }
  }
  return [el('form.send', { onsubmit }, text, el('button', { type: 'submit' }, 'Send')), failure]
}
