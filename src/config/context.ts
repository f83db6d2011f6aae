/** One cluster in `contexts.toml`. The keys have the names of the flags that they stand for. */
export type Context = {readonly [Key in keyof typeof contextKeys]?: ValueOfKind[(typeof contextKeys)[Key]]}

type ValueOfKind = {text: string; list: readonly string[]; switch: boolean}

export type ContextKeyKind = keyof ValueOfKind

export const contextKeys = {
  conf: 'text',
  cluster: 'text',
  etcd: 'list',
  'etcd-user': 'text',
  'etcd-password-file': 'text',
  master: 'list',
  router: 'list',
  user: 'text',
  'password-file': 'text',
  cacert: 'text',
  cert: 'text',
  key: 'text',
  'insecure-skip-verify': 'switch',
  /** A destructive change must be confirmed by typing the cluster's name. */
  protected: 'switch',
  'read-only': 'switch',
  lang: 'text',
} as const satisfies Record<string, ContextKeyKind>

/** The keys whose value is a path. */
export const contextFiles = ['conf', 'etcd-password-file', 'password-file', 'cacert', 'cert', 'key'] as const
