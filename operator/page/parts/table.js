// grid builds a table. Each column is [title, class, function that returns a row's cell]. If to is given, it returns
// the route that a click on a row opens.
function grid (columns, to, even) {
  const body = el('tbody')
  const root = el('table' + (even ? '.even' : ''),
    el('thead', el('tr', columns.map(([title, kind]) => el('th', { class: kind }, title)))), body)
  body.onclick = e => {
    const row = e.target.closest('tr')
    if (row.dataset.to && !e.target.closest('a') && !String(getSelection())) location.hash = '#/' + row.dataset.to
  }
  const show = list => { // only changed cells are replaced, which preserves selections
    const rows = [...body.children]
    list.forEach((x, i) => {
      const row = rows[i] || body.appendChild(el('tr', columns.map(([, kind]) => el('td', { class: kind }))))
      if (to) row.dataset.to = to(x)
      columns.forEach(([, , cell], k) => {
        const made = put(el('td'), cell(x))
        if (row.children[k].innerHTML !== made.innerHTML) row.children[k].replaceChildren(...made.childNodes)
      })
    })
    rows.slice(list.length).forEach(row => row.remove())
  }
  return { root, show }
}

// pager splits a long list into pages. It calls turned with the offset of the page that the user has chosen.
function pager (turned) {
  let offset = 0
  const turn = (text, by) => button(text, () => turned(offset += by))
  const [range, previous, next] = [el('span.mut.sm'), turn('Previous', -pageSize), turn('Next', pageSize)]
  const root = el('div.pager', range, previous, next)
  const slice = list => {
    const page = list.slice(offset, offset + pageSize)
    previous.hidden = !offset
    next.hidden = offset + pageSize >= list.length
    root.hidden = previous.hidden && next.hidden
    setText(range, `${num(offset + 1)} to ${num(offset + page.length)} of ${num(list.length)}`)
    return page
  }
  return { root, slice }
}

const meter = part => {
  const bar = el('i')
  bar.style.transform = `scaleX(${Math.min(1, part)})`
  return el('span.meter', bar)
}
const empty = (title, ...text) => el('div.empty', el('b', title), ...text)
const facts = list => el('dl', list.map(([title, ...value]) => [el('dt', title), el('dd.wrap', ...value)]))
const steps = list => el('ol.rail', list.map(([done, title, ...text]) =>
  el('li' + (done ? '.y' : ''), el('b', title, el('span.sr', done ? ' (done)' : ' (not yet)')), el('span', ...text))))
const button = (text, onclick) => el('button', { type: 'button', onclick }, text)
const copy = (text, label = 'Copy') => button(label, async e => {
  const pressed = e.currentTarget
  const area = el('textarea', text)
  try { await navigator.clipboard.writeText(text) } catch { // the clipboard API is not available over plain HTTP
    document.body.append(area)
    area.select()
    document.execCommand('copy')
    area.remove()
  }
  setText(pressed, 'Copied')
  setTimeout(() => setText(pressed, label), 1500)
})
const copyable = (text, shown = mono(text)) => el('span.copyable', shown, ' ', copy(text))
const errorText = error => error.code ? `${error.message}. ${error.hint}` : 'The node may be busy. Try again.'
const errorTitles = { 400: 'Invalid input', 404: 'Not found', 410: 'This node no longer stores this data' }
const errorBox = error => empty(errorTitles[error.code] || 'The request failed', errorText(error))
const head = (title, ...more) => el('div.head', el('h1', title), ...more)
const section = (title, ...more) => el('section', el('div.bar', el('h2', title)), ...more)
