/**
 * Shell code for a node of the overlay lab that saves the etcd key and value of container test13's
 * network endpoint in shell variables. `PUT_ENDPOINT_BACK` later writes the saved value back to
 * etcd.
 */
export const TAKE_ENDPOINT = `export ETCDCTL_API=2
  for key in $(etcdctl ls --recursive /docker/network/v1.0/endpoint); do
    case $(etcdctl get "$key" 2>/dev/null) in *'"name":"test13"'*) endpoint=$key value=$(etcdctl get "$key") ;; esac
  done`;
export const PUT_ENDPOINT_BACK = 'etcdctl set "$endpoint" "$value" >/dev/null';
