/** For experimental functions of Node.js, whose warning users can do nothing about. */
export function withoutWarnings<T>(call: () => T): T {
  const {emitWarning} = process
  process.emitWarning = () => {}
  try {
    return call()
  } finally {
    process.emitWarning = emitWarning
  }
}
