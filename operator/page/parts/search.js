// The search box suggests destinations based on the format of the input.
const box = byId('find')
const hits = byId('hits')
let found = []
let pick = 0

const suggestions = text => {
  const q = text.trim()
  const out = []
  if (/^\d[\d,]*$/.test(q)) {
    const n = String(BigInt(q.replace(/,/g, '')))
    if (!node.status || Number(n) <= node.status.height) out.push(['Block ' + num(n), 'block/' + n])
    out.push(['Namespace ' + n, 'namespace/' + n])
  }
  if (q.startsWith('TX~')) out.push(['Transaction ' + cut(q, 14, 6), 'tx/' + q])
  if (q.startsWith('BLOCK~')) out.push(['Block ' + cut(q, 14, 6), 'block/' + q])
  if (/^(0x)?[0-9a-f]{64}$/i.test(q)) {
    const hash = '0x' + q.slice(-64).toLowerCase()
    out.push(['Transaction ' + cut(hash), 'tx/' + hash], ['Block ' + cut(hash), 'block/' + hash])
  }
  for (const n of node.totals.namespace_names || []) {
    if (q && n.name.toLowerCase().includes(q.toLowerCase())) out.push([namespaceTitle(n.id), 'namespace/' + n.id])
  }
  const has = m => `${m.operator} ${name(m.operator)}`.toLowerCase().includes(q.toLowerCase())
  const operators = q ? members().filter(has) : []
  return out.concat(operators.slice(0, 6).map(m => ['Operator ' + name(m.operator), 'operator/' + m.operator]))
}
const go = i => {
  if (!found[i]) return
  location.hash = '#/' + found[i][1]
  box.value = ''
  box.blur()
}
const mark = () => {
  const items = [...hits.children]
  if (found.length) items.forEach((item, i) => item.setAttribute('aria-selected', String(i === pick)))
  if (found.length) box.setAttribute('aria-activedescendant', 'hit' + pick)
  else box.removeAttribute('aria-activedescendant')
}
const suggest = () => {
  found = suggestions(box.value)
  pick = 0
  hits.hidden = document.activeElement !== box
  box.setAttribute('aria-expanded', String(!hits.hidden))
  const onpointerdown = i => e => {
    e.preventDefault()
    go(i)
  }
  fill(hits, found.length
    ? found.map(([title], i) => el('li', { role: 'option', id: 'hit' + i, onpointerdown: onpointerdown(i) }, title))
    : el('li.hint', (box.value ? 'No matches. ' : '') +
      'Enter a transaction hash (0x… or TX~…), a block height or hash, a namespace or an operator.'))
  mark()
}
box.oninput = box.onfocus = suggest
box.onblur = () => {
  hits.hidden = true
  box.setAttribute('aria-expanded', 'false')
}
box.onkeydown = e => {
  const by = { ArrowDown: 1, ArrowUp: -1 }[e.key]
  if (by && found.length) {
    e.preventDefault()
    pick = (pick + by + found.length) % found.length
    mark()
  } else if (e.key === 'Escape') {
    box.value = ''
    box.blur()
  }
}
box.form.onsubmit = e => {
  e.preventDefault()
  go(pick)
}
addEventListener('keydown', e => {
  if (e.key === '/' && !e.ctrlKey && !e.metaKey && !/INPUT|TEXTAREA/.test(document.activeElement.tagName)) {
    e.preventDefault()
    box.focus()
  }
})
