// A reference starts with a tag and a receipt (docs/internals/blobs.md). blobOf returns what the receipt claims.
const uint32At = (bytes, at) => new DataView(bytes.buffer).getUint32(at)
const blobOf = bytes => bytes.length >= 80 &&
  String.fromCharCode(...bytes.slice(0, 16)) === '\xffespresso/blob\0\x01' &&
  { commitment: '0x' + hex(bytes.slice(40, 72)), size: uint32At(bytes, 72), count: uint32At(bytes, 76) }

// blobContents lists the first transactions in a node's response for a blob.
const blobContents = (opening, count) => {
  if (opening[0]) return empty('Badly encoded', 'The node has a proof that this blob counts as empty.')
  const list = []
  for (let at = 1; list.length < Math.min(count, 25) && at + 4 <= opening.length;) {
    const start = at + 4
    if ((at = start + uint32At(opening, at)) <= opening.length) list.push(opening.subarray(start, at))
  }
  const rows = grid([['Size', 'nw', tx => size(tx.length)],
    ['Content', 'cut', tx => el('bdi.mono', textOf(tx.slice(0, 96)) || hex(tx.slice(0, 32)))]])
  rows.show(list)
  return [rows.root, list.length < count && el('p.mut.sm.note', `The first ${list.length} are shown.`)]
}

// blobSection describes the blob that a transaction refers to. A large blob is only loaded on request.
const blobSection = ({ transaction: { namespace, payload }, block_height: height, index }) => {
  const blob = blobOf(bytesOf(payload.slice(0, 108)))
  if (!blob) return null
  const contents = el('div')
  const load = async () => {
    fill(contents, empty('Loading the blob…'))
    try {
      const response = await fetch(`v0/availability/blob/${height}/${namespace}/${index}`)
      if (!response.ok) throw new RequestError(response.status, await response.json())
      fill(contents, blobContents(new Uint8Array(await response.arrayBuffer()), blob.count))
    } catch (e) {
      fill(contents, e.code === 404 ? empty('Invalid reference', 'Readers ignore it.') : [errorBox(e), offer])
    }
  }
  const offer = el('div.pager', button('Check and show the blob', load))
  if (blob.size < 3e5) load()
  else fill(contents, offer)
  return section('Blob', facts([['Commitment', copyable(blob.commitment)], ['Size', size(blob.size)],
    ['Transactions', num(blob.count)]]), contents)
}
