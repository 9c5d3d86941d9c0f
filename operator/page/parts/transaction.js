const sequencerFacts = ({ hash, transaction: { namespace, payload } }, at) => {
  const bytes = bytesOf(payload)
  const command = `espresso client verify --namespace ${namespace} --height ${at.height} --deployment FILE --rpc URL`
  const dump = (kind, width) => el('pre.code.' + kind, hexDump(bytes.slice(0, 512), width),
    bytes.length > 512 && `… ${num(bytes.length - 512)} more bytes`)
  return [
    section('Sequencer transaction', facts([
      ['Hash', copyable(hash, link('tx/' + hash, mono(hash)))],
      ['Time', clock(at.timestamp_millis)],
      ['Namespace', link('namespace/' + namespace, namespaceTitle(namespace))],
      ['Size', size(bytes.length)]])),
    el('section', el('div.bar', el('h2', 'Verify it yourself'),
      el('a.sm', { href: `v0/availability/block/${at.height}/namespace/${namespace}` }, 'Proof'), copy(command)),
    el('pre.code.command', command.split(/ (?=--)/).map(words => [el('span.nw', words), ' ']))),
    el('section', el('div.bar', el('h2', 'Payload'), copy('0x' + hex(bytes), 'Copy as hex')),
      textOf(bytes) && el('pre.code.text', el('bdi', textOf(bytes))), dump('w', 16), dump('narrow', 8))]
}

const searchProgress = (search, resume) => {
  const range = search.next ? `Searched blocks ${num(parseInt(search.next))} to ${num(search.top)}.`
    : 'Searched back to the oldest data that this node stores. If it has pruned older data, use a full node.'
  const title = search.next || search.skipped ? 'Search incomplete' : 'Transaction not found'
  return search.active() ? empty('Searching the rollup transactions…', range)
    : empty(title, range, skippedNote(search.skipped),
      ' If the transaction is pending, it will appear here once it is in a block. One that was forced through ' +
      'the inbox on Ethereum is not in any sequencer block. The search cannot find encrypted transactions.',
      search.next && el('div.pager', button('Search older blocks', resume)))
}

// The path is a sequencer hash or an Ethereum hash. The latter may be followed by the height at which to search first.
views.tx = (root, path) => {
  const [id, hint] = path.split('/')
  const [rail, body] = [el('div'), el('div')]
  const began = Date.now()
  let search = null
  let at = null // the block that contains the transaction
  let encryption = null
  let done = false
  let busy = false
  let message = ''
  put(root, head('Transaction'), el('p.lead.id.wrap', copyable(id)), rail, body)

  const drawSteps = () => replace(rail, steps(at
    ? [[true, 'Sequenced', 'In block ', block(at.height), ', proposed by ', operatorAt(at.epoch, at.proposer)],
        [true, 'Final', signedBy(at)], checkpointStep(at)]
    : ['Sequenced', 'Final', 'Checkpoint on Ethereum'].map(title => [false, title])))
  const showMessage = box => {
    if (box.textContent !== message) fill(body, el('section', box))
    message = box.textContent
  }
  const show = async (hash, height, rollupTx) => {
    const batch = batchSection(hash, height)
    const [tx, [b]] = await Promise.all([
      request(`v0/availability/transaction/hash/${encodeURIComponent(hash)}/noproof`), blockRange(height, height + 1),
      !rollupTx && batch.load()])
    at = b
    done = true
    encryption = encryptionSection(tx)
    fill(body, encryption.root, blobSection(tx), rollupTx ? rollupFacts(rollupTx) : batch.root, sequencerFacts(tx, b))
  }
  const searchRollups = async () => {
    search ??= rollupSearch(id.toLowerCase(), Math.min(/^\d+$/.test(hint) ? hint : Infinity, node.status.height))
    const { transaction, container } = await (search.active() ? search.older() : search.newer())
    if (transaction) {
      search.result = [container.hash, container.block_height, transaction]
      return show(...search.result)
    }
    showMessage(searchProgress(search, () => { search.steps = maxScanSteps }))
  }
  const lookUp = async () => {
    if (search?.result) return show(...search.result)
    const { state, block_height: height } = await request('v0/explorer/transaction/' + encodeURIComponent(id))
    if (height !== null) return show(id, height)
    if (state === 'waiting') return showMessage(empty('Pending', 'The transaction is waiting for a block.'))
    if (/^0x/i.test(id)) return searchRollups()
    showMessage(empty('Transaction not found', 'It is not in any block that this node stores. If it is pending at ' +
      'another node, it will appear here once it is in a block.'))
  }
  const find = async () => {
    if (busy || done) return
    busy = true
    let again = Date.now() - began < 3000 // a new transaction is usually in one of the next blocks
    try {
      await lookUp()
      again ||= search?.active()
    } catch (e) {
      done = e.code < 500 && e.code !== 429 // a retry would fail in the same way
      showMessage(errorBox(e))
    }
    busy = false
    drawSteps()
    if (again) setTimeout(find, 200)
  }
  const update = () => {
    find()
    if (!at) return
    encryption?.update()
    withSigners(at).then(b => { at = b })
    drawSteps()
  }
  return { ready: nodeReady.then(find), update, close: () => { done = true } }
}
