import {string} from '../parameters/flags.js'

/** The flags of commands that use a storage of backups, beside the one that names it. */
export const storageFlags = {
  endpoint: string({
    description: 'address of the S3 storage; default: AWS_ENDPOINT_URL, or Amazon',
    helpValue: 'URL',
  }),
  region: string({description: 'region of the bucket; default: AWS_REGION, or us-east-1', helpValue: 'NAME'}),
  credentials: string({
    description: 'file with aws_access_key_id and aws_secret_access_key; default: the variables of these names',
    helpValue: 'FILE',
  }),
}
