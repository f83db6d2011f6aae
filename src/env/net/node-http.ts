/** An `import` of `node:http` reads its `WebSocket`, which loads Node's own undici. That takes 25 ms. */
export const {createServer, get, request} = process.getBuiltinModule('node:http')
