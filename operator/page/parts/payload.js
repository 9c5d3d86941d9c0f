// Payloads are untrusted bytes. They are shown as text only if all of them are printable.
const bytesOf = base64 => Uint8Array.from(atob(base64), c => c.charCodeAt(0))
const hex = bytes => Array.from(bytes, b => b.toString(16).padStart(2, '0')).join('')
// Control and invisible characters are rejected, because they can disguise text.
const textOf = bytes => {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: true })
    return /^[\p{L}\p{M}\p{N}\p{P}\p{S} \n]+$/u.test(text) ? text : ''
  } catch { return '' }
}
const formatName = ({ format, entries }) => format === 'ethereum' ? 'Rollup transaction'
  : format === 'list' ? 'List for fair ordering'
    : { batch: 'Batch of ', signed_batch: 'Signed batch of ', preconfirmation: 'Preconfirmation of ' }[format] +
      plural(entries, 'rollup transaction')
// A decoded format is set apart by its style, so that a text payload cannot imitate it.
const preview = t => {
  if (t.format && t.format !== 'other') return el('span.tag', formatName(t))
  const bytes = bytesOf(t.start)
  if (tagLabel(bytes)) return el('span.tag', tagLabel(bytes))
  if (blobOf(bytes)) return el('span.tag', 'Blob reference, ' + size(blobOf(bytes).size))
  const text = textOf(bytes)
  return el('bdi.mono', text || hex(bytes.slice(0, 32)).replace(/.{8}/g, '$& '))
}
// hexDump formats bytes like `hexdump -C`. An asterisk replaces lines that repeat the previous one.
const hexDump = (bytes, width) => {
  let out = ''
  let before = ''
  for (let i = 0; i < bytes.length; i += width) {
    const line = bytes.slice(i, i + width)
    const digits = hex(line)
    if (digits === before && i + width < bytes.length) {
      if (!out.endsWith('*\n')) out += '*\n'
      continue
    }
    before = digits
    const shown = Array.from(line, b => b > 31 && b < 127 ? String.fromCharCode(b) : '·').join('')
    out += i.toString(16).padStart(4, '0') + '  ' + digits.replace(/../g, '$& ').padEnd(3 * width + 1) + shown + '\n'
  }
  return out
}
// A namespace ID is an identifier, so it has no thousands separators.
const namespaceName = id => node.totals.namespace_names?.find(n => String(n.id) === String(id))?.name ??
  { 120265298896244: 'Marketplace' }[id] // The default of `espresso marketplace deploy`.
const namespaceTitle = id => namespaceName(id) ? `${namespaceName(id)} (namespace ${id})` : String(id)
const namespaceLink = id => link('namespace/' + id, el('bdi', cut(namespaceName(id) || String(id), 9, 5)))
const transactionTable = columns => grid([
  ['Transaction', 'nw', t => link('tx/' + t.hash, mono(cut(t.hash, 9, 4)))],
  ...columns,
  ['Size', 'r w', t => size(t.size)],
  ['Content', 'cut', preview]
], t => 'tx/' + t.hash)
