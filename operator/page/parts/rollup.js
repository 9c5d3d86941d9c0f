// Transactions of the EVM rollup, which the node decodes.
const weiToEther = wei => {
  const digits = String(wei).padStart(19, '0')
  return num(digits.slice(0, -18)) + ('.' + digits.slice(-18)).replace(/\.?0*$/, '') + ' ETH'
}
const shortAddress = (address, otherwise) => address
  ? el('span.mono', { title: address }, cut(address, 8, 4)) : el('span.mut', otherwise)
const executionNote = 'The sequencer only orders transactions. To find out whether the rollup executed one, request ' +
  'its receipt from the rollup.'

const rollupFacts = tx => section('Rollup transaction', facts([
  ['Ethereum hash', copyable(tx.hash)],
  ['From', tx.from ? copyable(tx.from) : 'invalid signature'],
  ['To', tx.to ? copyable(tx.to) : 'contract creation'],
  ['Value', weiToEther(tx.value)],
  ['Details', `chain ID ${tx.chain_id}, nonce ${tx.nonce}, gas limit ${num(tx.gas)}, ` +
    `${size(tx.data_size)} of call data`]]), el('p.mut.sm.note', executionNote))

// batchSection shows the Ethereum transactions in a sequencer transaction. It stays empty if there are none.
function batchSection (hash, height) {
  const pageSize = 50
  const root = el('div')
  const target = t => `tx/${t.hash}/${height}`
  const rows = grid([
    ['Ethereum hash', '', t => link(target(t), mono(cut(t.hash, 10, 6)))],
    ['Position', 'w', t => t.index + 1],
    ['From', 'w', t => shortAddress(t.from, 'invalid signature')],
    ['To', 'w', t => shortAddress(t.to, 'contract creation')],
    ['Nonce', 'r w', t => t.nonce],
    ['Value', 'r fold', t => weiToEther(t.value)]], target)
  const load = from => request(`v0/explorer/batch/${encodeURIComponent(hash)}?from=${from}`).then(batch => {
    if (batch.format === 'other') return
    if (batch.format === 'ethereum') return fill(root, rollupFacts(batch.transactions[0]))
    const invalid = Math.min(pageSize, batch.entries - from) - batch.transactions.length
    rows.show(batch.transactions)
    fill(root, section(formatName(batch), rows.root,
      el('p.mut.sm.note', invalid > 0 && `${plural(invalid, 'entry', 'entries')} on this page could not be decoded. `,
        executionNote),
      el('div.pager', from > 0 && button('Previous', () => load(from - pageSize)),
        from + pageSize < batch.entries && button('Next', () => load(from + pageSize)))))
  }, error => fill(root, el('section', errorBox(error))))
  return { root, load: () => load(0) }
}

// rollupSearch looks for an Ethereum hash in the blocks up to a height, from new to old, and later in new blocks.
function rollupSearch (hash, height) {
  const s = { next: String(height + 1), top: height, skipped: 0, retries: 0, steps: maxScanSteps }
  const step = query => request(`v0/explorer/rollup-transaction/${hash}?${query}`)
  s.older = async () => {
    const result = await step('before=' + s.next)
    Object.assign(s, { next: result.next, skipped: s.skipped + result.skipped, steps: s.steps - 1 })
    return result
  }
  s.newer = async () => {
    const top = node.status.height
    if (top <= s.top) return {}
    let result = { next: String(top + 1) }
    let skipped = 0
    while (result.next && !result.transaction) {
      result = await step(`before=${result.next}&lowest=${s.top + 1}`)
      skipped += result.skipped
    }
    // An operator may still be fetching the payload of a new block, so the next calls read these blocks again.
    if (!skipped || ++s.retries > 5) Object.assign(s, { top, retries: 0, skipped: s.skipped + skipped })
    return result
  }
  s.active = () => Boolean(s.next) && s.steps > 0
  return s
}
