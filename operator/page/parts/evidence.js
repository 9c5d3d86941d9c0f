const offenses = { E1: 'two votes', E2: 'two proposals', E3: 'a timeout that under-reports its high QC' }

views.evidence = root => {
  const box = el('section')
  let drawn = ''
  put(root, head('Evidence'), el('p.lead', 'An operator loses part of its allocation if it signs two votes or two ' +
    'proposals for one slot, or a timeout that hides a certificate. ' +
    'It loses all of it if it helps to fork the chain.'), box)
  const item = c => el('div.case',
    el('p', el('b', operatorLink(c.operator), ` signed ${offenses[c.kind.slice(0, 2)] || 'conflicting messages'}`),
      ` for view ${c.slot.view} of epoch ${c.slot.epoch}, ` +
      (c.timestamp_millis ? `at ${clock(c.timestamp_millis)}.` : 'just now.')),
    c.slash && el('p', 'The operator was slashed by ', el('b.bad', percent(c.slash.part)), ' of its allocation, ' +
      `${seconds(c.slash.timestamp * 1000 - c.timestamp_millis)} later.`),
    el('p.mut.sm.wrap', 'Case ', mono(c.id)))
  const load = () => request('v0/explorer/evidence').then(list => {
    const now = JSON.stringify([list, list.map(c => name(c.operator))])
    if (now === drawn) return
    drawn = now
    fill(box, list.length
      ? [list.map(item), el('p.sm', el('a', { href: 'v0/evidence' }, 'Download the evidence'),
          ' in the format that the slasher submits.')]
      : isFullNode() ? empty('Full nodes do not collect evidence', 'Open this page on an operator’s node.')
        : empty('No evidence', 'This node has not seen any conflicting signatures.'))
  }, e => fill(box, errorBox(e)))
  return { ready: nodeReady.then(load), update: load }
}
