// Helpers that build elements. Strings always become text nodes, so untrusted input is never parsed as markup.
const put = (element, ...children) => {
  for (const child of children.flat(9)) {
    if (child != null && child !== false) element.append(child instanceof Node ? child : String(child))
  }
  return element
}
const make = (element, children) => {
  if (children[0] && children[0].constructor === Object) {
    for (const [name, value] of Object.entries(children.shift())) {
      if (typeof value === 'string') element.setAttribute(name, value)
      else element[name] = value
    }
  }
  return put(element, children)
}
// el('p.note', {title: 'x'}, 'text') returns a paragraph with the class note.
const el = (spec, ...children) => {
  const [tag, ...names] = spec.split('.')
  const element = document.createElement(tag || 'div')
  if (names.length) element.className = names.join(' ')
  return make(element, children)
}
const svg = (tag, ...children) => make(document.createElementNS('http://www.w3.org/2000/svg', tag), children)
const byId = id => document.getElementById(id)
const setText = (element, text) => {
  if (element.textContent !== String(text)) element.textContent = text
  return element
}
const fill = (element, ...children) => {
  element.replaceChildren()
  return put(element, children)
}
// replace is like fill for a single child. It does nothing if the content is unchanged, which preserves selections
// and the focus.
const replace = (element, child) => {
  const html = child.outerHTML
  if (element.shownHTML !== html) fill(element, child).shownHTML = html
}
const link = (to, ...children) => el('a', { href: '#/' + to }, ...children)
const mono = text => el('span.mono', text)
