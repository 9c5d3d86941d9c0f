// The latest state of the node. It is polled once per second while the page is visible, and the views read it.
const node = {
  status: null, services: [], reasons: {}, blocks: [], seconds: [],
  totals: { blocks: 0, operators: [], namespaces: [], checkpoints: [] }, operators: {}, totalsTime: 0,
  tables: {}, members: [], skew: 0, lastResponse: 0, offline: false,
  offset: 0, viewed: '' // the totals cover one page of operators, the one that is viewed, and the node's own
}
const pageSize = 250
const now = () => Date.now() + node.skew

class RequestError extends Error {
  constructor (code, body) {
    super(body.error || 'HTTP ' + code)
    this.code = code
    this.hint = body.hint || ''
  }
}
async function request (path, options = {}) {
  const response = await fetch(path, { signal: AbortSignal.timeout(15000), ...options })
  const text = await response.text()
  let body = {}
  try { body = parse(text) } catch { if (response.ok) throw new Error('the response is not JSON') }
  if (!response.ok) throw new RequestError(response.status, body)
  return body
}

// stakeTable returns an epoch's stake table, which never changes. It returns null until the table has loaded.
function stakeTable (epoch) {
  if (node.tables[epoch] === undefined) {
    node.tables[epoch] = null
    request('v0/node/stake-table/' + epoch).then(t => {
      const operators = t.stake_table.map(({ operator, stake_gwei }, index) => ({ operator, stake_gwei, index }))
      node.tables[epoch] = { operators, stake: Number(t.total), blocks: t.epoch_blocks }
      render()
    }, () => setTimeout(() => delete node.tables[epoch], 2000))
  }
  return node.tables[epoch]
}
const members = (epoch = node.status?.epoch) =>
  epoch === undefined ? [] : stakeTable(epoch)?.operators || node.members
const stake = list => list.reduce((sum, m) => sum + Number(m.stake_gwei), 0)
const shareOf = (epoch, indexes) => {
  const all = members(epoch)
  return all.length ? stake(indexes.map(i => all[i]).filter(Boolean)) / stake(all) : 0
}
// ranked returns the members in descending order of stake. Like memberOf, it computes its result once per table.
const ranked = (all = members()) => all.ranked ??= [...all].sort((a, b) => b.stake_gwei - a.stake_gwei)
const memberOf = (operator, all = members()) => (all.byAddress ??= new Map(all.map(m => [m.operator, m]))).get(operator)
// hasSigned searches a block's signers, which are in ascending order.
const hasSigned = ({ signers }, index) => {
  let low = 0
  for (let high = signers.length; low < high;) {
    const middle = (low + high) >> 1
    if (signers[middle] < index) low = middle + 1
    else high = middle
  }
  return low < signers.length && signers[low] === index
}
const stakeShares = () => {
  const parts = shares(members().map(m => m.stake_gwei))
  return Object.fromEntries(members().map((m, i) => [m.operator, parts[i].toFixed(1) + '%']))
}
const name = operator => node.operators[operator]?.name || cut(operator, 6, 4)
const operatorLink = operator => link('operator/' + operator, el('bdi', name(operator)))
const operatorAt = (epoch, index) => {
  const m = members(epoch)[index]
  return m ? operatorLink(m.operator) : 'operator ' + index
}
const block = height => link('block/' + height, num(height))

async function fetchLive () {
  const top = node.blocks.at(-1)?.height
  const live = await request('v0/explorer/live' + (top ? '?after=' + top : ''))
  node.skew = live.now_millis - Date.now()
  node.lastResponse = Date.now()
  node.status = live.status
  node.services = live.services
  node.reasons = Object.fromEntries(live.reasons.map(r => [r.reason, r.detail]))
  if (top > live.status.height) node.blocks = [] // the node now serves a different chain
  let before = node.blocks.at(-1)
  for (const b of live.blocks) {
    b.interval = before && before.height === b.height - 1 ? b.timestamp_millis - before.timestamp_millis : 0
    node.blocks.push(before = b)
  }
  node.blocks = node.blocks.slice(-900)
  const from = live.seconds[0]?.timestamp ?? Infinity
  node.seconds = node.seconds.filter(s => s.timestamp < from).concat(live.seconds).slice(-300)
  node.members = members()
}
async function fetchTotals () {
  const also = [node.viewed, node.status?.operator].filter(o => /^0x[\da-f]{40}$/.test(o)).map(o => '&operator=' + o)
  node.totals = await request(`v0/explorer/totals?limit=${pageSize}&offset=${node.offset}${also.join('')}`)
  node.operators = Object.fromEntries(node.totals.operators.map(o => [o.operator, o]))
  node.totalsTime = node.blocks.at(-1)?.timestamp_millis ?? 0
}
async function poll () {
  if (!document.hidden) {
    try {
      // The first request makes the node read the checkpoints, so the next ones follow without a gap.
      if (poll.count++ < 3 || poll.count % 3 === 0) await fetchTotals()
      await fetchLive()
      node.offline = false
    } catch { node.offline = Date.now() - node.lastResponse > 4000 }
    render()
  }
  setTimeout(poll, 1000)
}
poll.count = 0

// Values derived from the node's state.
const rate = key => {
  const end = now() / 1000 - 1.5
  const of = node.seconds.filter(s => s.timestamp > end - 10 && s.timestamp <= end)
  return of.reduce((n, s) => n + s[key], 0) / Math.max(1, Math.min(10, end - (node.seconds[0]?.timestamp ?? end)))
}
const isFullNode = () => /^0x0*$/.test(node.status.operator)
const sinceLastBlock = () => node.status ? node.status.seconds_since_last_decide * 1000 : 0
const stalled = () => sinceLastBlock() > Math.max(10000, 20 * node.status.commit_latency_p50_ms)
// An operator whose votes always arrive late is not in any certificate either. It only counts as silent if it is also
// disconnected, which a full node cannot know.
const silent = operator => {
  const o = node.operators[operator]
  return o && !isFullNode() && !o.connected && node.totalsTime - o.last_signed_millis > 15000
}
const checkpoints = () => node.totals.checkpoints
const checkpointInterval = () => {
  const list = checkpoints()
  return list.length > 1 ? (list.at(-1).timestamp - list[0].timestamp) * 1000 / (list.length - 1) : 0
}
const noCheckpoints = () => node.totals.no_l1
  ? 'This node cannot show checkpoints, because l1_rpc is not set in its configuration.'
  : 'This node has not read a checkpoint from finalized Ethereum blocks yet.'

// nodeReady resolves once the status and the stake table have loaded.
let markReady
const nodeReady = new Promise(resolve => { markReady = resolve })
