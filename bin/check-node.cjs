/** Ends the process on a Node.js that is too old. npm only warns about that, and the first error would be a missing function. */
const {engines} = require('../package.json')

const oldest = engines.node.replace('>=', '')
const [major, minor] = process.versions.node.split('.').map(Number)
const [majorMin, minorMin] = oldest.split('.').map(Number)

if ((major - majorMin || minor - minorMin) < 0) {
  process.stderr.write(
    `vearchctl needs Node.js ${oldest} or newer, and ${process.execPath} is ${process.versions.node}: install a newer one\n`,
  )
  process.exit(1)
}
