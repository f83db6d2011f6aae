// Holds the lock of a directory until the process is killed. Arguments: the folder of the compiled `src`, the
// directory.
const [, , compiled, directory] = process.argv
const {lockDirectory} = await import(`${compiled}/env/process/directory-lock.js`)
await lockDirectory(directory)
process.stdout.write('held')
setInterval(() => {}, 60_000)
