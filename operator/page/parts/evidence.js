const offences = { E1: 'two votes', E2: 'two proposals', E3: 'a timeout that denies its own vote' }

views.evidence = root => {
  const box = el('section')
  let drawn = ''
  put(root, head('Evidence'), el('p.lead', 'Two votes or two proposals for one slot, or a timeout that hides a ' +
    'certificate, cost part of the allocation. A fork costs all of it.'), box)
  const item = c => el('div.case',
    el('p', el('b', person(c.operator), ` signed ${offences[c.kind.slice(0, 2)] || 'twice'}`),
      ` for view ${num(c.slot.view)} of epoch ${num(c.slot.epoch)}, ` +
      (c.timestamp_millis ? `at ${clock(c.timestamp_millis)}.` : 'just now.')),
    c.slash && el('p', 'It lost ', el('b.bad', percent(c.slash.part)), ' of its stake on Ethereum, ' +
      `${seconds(c.slash.timestamp * 1000 - c.timestamp_millis)} later.`),
    el('p.mut.sm.wrap', 'Case ', mono(c.id)))
  const load = () => ask('v0/explorer/evidence').then(list => {
    const now = JSON.stringify([list, list.map(c => name(c.operator))])
    if (now === drawn) return
    drawn = now
    fill(box, list.length
      ? [list.map(item), el('p.sm', el('a', { href: 'v0/evidence' }, 'The proofs'), ', for the contract.')]
      : empty('Nobody was caught', 'Every node watches all signatures that it sees; a case appears here at once.'))
  }, e => fill(box, problem(e)))
  return { ready: first.then(load), update: load }
}
