// The signer chart has one column per block and one row per operator. New blocks overwrite the oldest ones from left to
// right, so that the columns do not move.
const bandTop = 46
const reducedMotion = matchMedia('(prefers-reduced-motion:reduce)')
const rowOf = n => n < 13 ? 24 : n < 31 ? 12 : 7
// order returns the operators that have a row: the node's own, and then the largest ones.
const order = (own = memberOf(node.status?.operator)) =>
  [own, ...ranked().slice(0, pageSize).filter(m => m !== own)].filter(Boolean)

function band () {
  const s = {
    canvas: el('canvas', { tabIndex: 0, role: 'img' }),
    left: el('ol'),
    right: el('ol'),
    tip: el('div.tip', { hidden: true }),
    rest: el('p.sm.bad'),
    slots: [], // one block per column
    cursor: -1, // the column written last
    stride: 1, // at high block rates, only every nth block is drawn
    held: false,
    over: -1, // the slot under the pointer
    scale: 50,
    color: {}
  }
  let frame = 0
  let drawn = 0
  const loop = t => {
    if (t - drawn > 45 + order().length * 2) { // a large committee is slow to draw
      drawn = t
      drawBand(s)
    }
    frame = requestAnimationFrame(loop)
  }
  listen(s)
  if (!reducedMotion.matches) frame = requestAnimationFrame(loop)
  const hold = button('Pause', () => setText(hold, (s.held = !s.held) ? 'Resume' : 'Pause'))
  s.root = el('div.band', s.left, s.canvas, s.right, s.tip)
  return { root: s.root, rest: s.rest, hold, update: () => updateBand(s), close: () => cancelAnimationFrame(frame) }
}
const step = s => s.canvas.clientWidth < 420 ? 10 : 13

// fit adapts the chart to the canvas size and the block rate, and returns the cleared drawing context.
function fit (s) {
  const { canvas } = s
  const k = devicePixelRatio || 1
  const [width, height] = [Math.round(canvas.clientWidth * k), Math.round(canvas.clientHeight * k)]
  if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height })
  const columns = Math.max(1, Math.floor((canvas.clientWidth + 3) / step(s)))
  const want = Math.max(1, Math.round(rate('blocks') * 1.5 / columns))
  if (columns !== s.slots.length || want > s.stride * 1.5 || want < s.stride / 1.5) {
    Object.assign(s, { slots: Array(columns).fill(null), stride: want, cursor: -1 })
  }
  const g = canvas.getContext('2d')
  g.setTransform(k, 0, 0, k, 0, 0)
  g.clearRect(0, 0, width, height)
  return g
}
// Blocks arrive once per second. They are drawn with a short delay, at their original pace.
function write (s) {
  const until = now() - 1200
  for (const b of node.blocks) {
    const column = Math.floor(b.height / s.stride)
    if (b.height % s.stride === 0 && column > s.cursor && (b.timestamp_millis <= until || reducedMotion.matches)) {
      s.slots[column % s.slots.length] = b
      s.cursor = column
    }
  }
  const max = Math.max(0, ...s.slots.map(b => b ? b.interval : 0))
  if (max > s.scale || max < s.scale / 3) s.scale = nice(Math.max(20, max))
}
function cell (g, color, b, index, x, y, w, h) {
  if (b.proposer === index) {
    g.fillStyle = color.acc
    g.fillRect(x, y - 1, w, h + 2)
  } else if (hasSigned(b, index)) {
    g.fillStyle = color.cell
    g.fillRect(x, y, w, h)
  } else {
    g.strokeStyle = color.soft
    g.strokeRect(x + 0.5, y + 0.5, w - 1, h - 1)
  }
}
function drawBand (s) {
  const rows = order()
  if (!s.canvas.clientWidth || !rows.length) return
  const g = fit(s)
  if (!s.held && s.over < 0) write(s)
  const row = rowOf(rows.length)
  const w = step(s) - 3
  const n = s.slots.length - 2
  s.slots.forEach((b, i) => {
    const age = b ? s.cursor - Math.floor(b.height / s.stride) : n
    if (age >= n) return
    const x = i * step(s)
    const bar = Math.max(1.5, Math.min(1, b.interval / s.scale) * (bandTop - 10))
    g.globalAlpha = Math.min(1, (n - age) / Math.min(14, n / 4))
    g.fillStyle = i === s.over ? s.color.acc : s.color.ink
    g.fillRect(x, bandTop - 7 - bar, w, bar)
    rows.forEach((m, j) => cell(g, s.color, b, m.index, x, bandTop + j * row, w, row - (row > 10 ? 4 : 2)))
  })
  g.globalAlpha = 1
}

function point (s, i) {
  s.over = i
  const b = s.slots[i]
  s.tip.hidden = !b
  if (!b) return
  fill(s.tip, el('b', 'Block ' + num(b.height)), el('br'), 'Proposed by ', operatorAt(b.epoch, b.proposer), el('br'),
    signedBy(b), el('br'), b.interval ? duration(b.interval) + ' after the previous block' : '', el('br'),
    b.num_transactions ? plural(b.num_transactions, 'transaction') + ', ' + size(b.size) : 'No transactions')
  const x = Math.max(0, Math.min(s.canvas.offsetLeft + i * step(s) - 110, s.root.clientWidth - 252))
  s.tip.style.transform = `translate(${x}px,${s.canvas.clientHeight + 8}px)`
}
function listen (s) {
  const { canvas } = s
  const leave = () => {
    s.over = -1
    s.tip.hidden = true
  }
  const open = () => { if (s.slots[s.over]) location.hash = '#/block/' + s.slots[s.over].height }
  canvas.onpointermove = e => {
    const i = Math.floor((e.clientX - canvas.getBoundingClientRect().left) / step(s))
    point(s, Math.max(0, Math.min(s.slots.length - 1, i)))
  }
  canvas.onpointerleave = canvas.onblur = leave
  canvas.onclick = e => { if (e.pointerType !== 'touch') open() }
  canvas.onkeydown = e => {
    const by = { ArrowLeft: -1, ArrowRight: 1 }[e.key]
    if (by) {
      e.preventDefault()
      point(s, ((s.over < 0 ? s.cursor : s.over + by) + s.slots.length) % s.slots.length)
    } else if (e.key === 'Enter') open()
    else if (e.key === 'Escape') leave()
  }
}

// label shows the names next to the rows. If the rows are too thin, it only lists the silent operators.
function label (s, rows) {
  const named = rowOf(rows.length) > 20
  for (const list of [s.left, s.right]) {
    if (list.children.length !== (named ? rows.length : 0) + 1) {
      fill(list, el('li'), named && rows.map(() => el('li')))
      list.firstChild.style.height = bandTop + 'px'
      for (const li of [...list.children].slice(1)) li.style.height = rowOf(rows.length) + 'px'
    }
  }
  fill(s.left.firstChild, 'Block time', el('br'), 'up to ' + duration(s.scale))
  setText(s.right.firstChild, named ? 'Stake' : '')
  const off = rows.filter(m => silent(m.operator))
  setText(s.rest, named || !off.length ? '' : 'Silent: ' + off.slice(0, 8).map(m => name(m.operator)).join(', '))
  if (!named) return
  const parts = stakeShares()
  rows.forEach((m, i) => {
    const item = s.left.children[i + 1]
    if (item.title !== m.operator || item.textContent !== name(m.operator)) {
      item.title = m.operator
      fill(item, operatorLink(m.operator))
    }
    const quiet = off.includes(m)
    s.right.children[i + 1].className = quiet ? 'bad' : ''
    setText(s.right.children[i + 1], quiet ? 'silent' : parts[m.operator])
  })
}
function updateBand (s) {
  const style = getComputedStyle(document.documentElement)
  s.color = Object.fromEntries(['ink', 'cell', 'soft', 'acc'].map(k => [k, style.getPropertyValue('--' + k)]))
  const rows = order()
  s.canvas.style.height = bandTop + rows.length * rowOf(rows.length) + 'px'
  label(s, rows)
  const b = node.blocks.at(-1)
  if (b) {
    s.canvas.setAttribute('aria-label', `The latest blocks and their signers. Block ${num(b.height)}: ` +
      `${b.signers.length} of ${members().length} operators. ` +
      'Use the arrow keys to select a block, and Enter to open it.')
  }
  if (reducedMotion.matches) drawBand(s)
}
