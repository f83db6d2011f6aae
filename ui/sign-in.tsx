import {useLayoutEffect, useRef, useState} from 'preact/hooks'
import {accountName, ask, Refusal, signIn, signOut} from './api.js'
import {Failure} from './parts.js'
import {t} from './words.js'

export function SignIn({onSignedIn}: {readonly onSignedIn: () => void}) {
  const [failure, setFailure] = useState<unknown>(null)
  const user = useRef<HTMLInputElement>(null)
  // An account that is still stored has worked until now.
  const [refused] = useState(accountName)
  useLayoutEffect(() => {
    signOut()
    user.current?.select()
  }, [])
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    const given = new FormData(event.currentTarget as HTMLFormElement)
    signIn(String(given.get('user')), String(given.get('password')))
    try {
      await ask('ui/cluster')
      onSignedIn()
    } catch (thrown) {
      // An account that may not see the cluster may still see documents. Other faults are for the views to show.
      if (thrown instanceof Refusal && (!thrown.isForAccount || /privilege/.test(thrown.message))) return onSignedIn()
      signOut()
      setFailure(thrown)
    }
  }
  return (
    <form class="card sign-in" onSubmit={submit}>
      <h1>{t('Sign in')}</h1>
      {refused === null ? (
        <p>
          {t(
            'This cluster asks for an account. The first one is root, whose password is the signkey of the configuration.',
          )}
        </p>
      ) : (
        <p role="status">
          {t(
            'The cluster no longer accepts the account {name}. Its password may have changed, or it has expired or was deleted.',
            {name: refused},
          )}
        </p>
      )}
      <label>
        {t('User')}
        <input
          ref={user}
          name="user"
          required
          autocomplete="username"
          autocapitalize="off"
          defaultValue={refused ?? 'root'}
        />
      </label>
      <label>
        {t('Password')}
        <input name="password" type="password" required autocomplete="current-password" />
      </label>
      {failure !== null && <Failure reason={failure} />}
      <button type="submit">{t('Sign in')}</button>
    </form>
  )
}
