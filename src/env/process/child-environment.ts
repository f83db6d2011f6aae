/** systemd's variables for its main process: the notify socket, the watchdog interval, and socket activation. */
const ofSystemd = /^(?:NOTIFY_SOCKET$|WATCHDOG_|LISTEN_)/

/**
 * The environment for every child process. With systemd's variables, a child would send notifications on behalf of the whole
 * service, as etcd does when it is ready.
 */
export function childEnvironment(environment: NodeJS.ProcessEnv = process.env): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !ofSystemd.test(name)))
}
