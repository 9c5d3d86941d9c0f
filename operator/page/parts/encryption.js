// The messages of encryption, fair ordering and the marketplace start with these tags.
const hasTag = (bytes, tag) => String.fromCharCode(...bytes.slice(0, 16)) === `espresso/${tag}\x01`
const tagLabel = bytes => Object.entries({
  cipher: 'Encrypted transaction',
  deckey: 'Decryption keys',
  stamps: 'List for fair ordering',
  cutoff: 'Cut-off for fair ordering',
  stream: 'Preconfirmation',
  rounds: 'Announcement of a preconfer',
  lineup: 'Signed ordering'
}).find(([tag]) => hasTag(bytes, tag))?.[1]

const decryptionFacts = ({ state, reason, key_height: height, delay_millis: delay, plaintext }) => {
  const bytes = bytesOf(plaintext)
  const status = {
    encrypted: 'Still encrypted. Its position is final, and its key has not been ordered yet.',
    decrypted: 'Decrypted',
    dropped: 'Dropped: ' + reason
  }[state] ?? 'Unknown. This node stopped searching for the key.'
  return section('Encryption', facts([['Status', status],
    ...height === null ? [] : [['Key', 'In block ', block(height), `, ${duration(delay)} after the transaction`]],
    ...bytes.length ? [['Plaintext', size(bytes.length), ' ', copy('0x' + hex(bytes), 'Copy as hex')]] : []]),
  bytes.length > 0 && el('pre.code.text', el('bdi', textOf(bytes.slice(0, 512)) || hex(bytes.slice(0, 512)))))
}

// encryptionSection shows whether a transaction is still encrypted. Its update polls the node until that changes.
const encryptionSection = ({ hash, transaction }) => {
  const root = el('div')
  let waiting = hasTag(bytesOf(transaction.payload.slice(0, 24)), 'cipher')
  const update = async () => {
    if (!waiting) return
    waiting = false
    try {
      const result = await request('v0/explorer/decryption/' + encodeURIComponent(hash))
      replace(root, decryptionFacts(result))
      waiting = result.state === 'encrypted'
    } catch (e) {
      replace(root, section('Encryption', errorBox(e)))
      waiting = !(e.code < 500 && e.code !== 429)
    }
  }
  update()
  return { root, update }
}
