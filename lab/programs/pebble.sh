#!/bin/sh
# pebble.sh DIRECTORY ADDRESS: runs Pebble, the test server of Let's Encrypt, on port 14000. It validates HTTP challenges
# on port 80 of ADDRESS, to which all names resolve. https://HOST:15000/roots/0 has the root of its certificates.
set -eu
mkdir -p "$1"
cd "$1"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble -keyout api.key -out api.crt 2>/dev/null
cat >pebble.json <<END
{
  "pebble": {
    "listenAddress": ":14000",
    "managementListenAddress": ":15000",
    "certificate": "api.crt",
    "privateKey": "api.key",
    "httpPort": 80,
    "certificateValidityPeriod": $((90 * 86400))
  }
}
END
pebble-challtestsrv -dns01 127.0.0.1:8053 -defaultIPv4 "$2" -defaultIPv6 '' -http01 '' -https01 '' -tlsalpn01 '' &
# Every order is validated anew, without Pebble's random delays and refusals.
export PEBBLE_AUTHZREUSE=0 PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0
unset PEBBLE_VA_ALWAYS_VALID
exec pebble -config pebble.json -dnsserver 127.0.0.1:8053
