# shellcheck shell=bash
# Replaces the guides' commands that need the internet or systemd. test_guides.py loads this file
# on its machines, and sets BUILT to what a step has built from the example.

mvn() { [ "$*" = "-q package" ] && ln -s "$BUILT" target; }

go() { [ "$*" = build ] && ln -s "$BUILT" shop; }

python3() { [ "$*" = "-m venv .venv" ] && ln -s "$BUILT" .venv; }

# The programs are already there. This adds the folders and users of their packages.
apt() {
  case "$*" in
  "install -y haproxy") mkdir -p /etc/haproxy && { id haproxy || useradd --system haproxy; } ;;
  "install -y nginx libnginx-mod-stream") mkdir -p /etc/nginx /var/{lib,log}/nginx ;;
  "install -y dnsmasq") mkdir -p /etc/dnsmasq.d ;;
  "install -y unbound bind9-dnsutils")
    mkdir -p /etc/unbound/unbound.conf.d
    # It validates, as Debian's does, but never asks the real root servers.
    cat >/etc/unbound/unbound.conf <<END
server:
  username: ""
  do-ip6: no
  trust-anchor: ". DS 1 8 2 $(printf '%064d' 0)"
forward-zone:
  name: "."
  forward-addr: 127.0.0.1@9
include-toplevel: "/etc/unbound/unbound.conf.d/muster.conf"
END
    ;;
  *) return 2 ;;
  esac
}

systemctl() {
  case "$*" in
  "restart haproxy") haproxy -D -n 1000 -f /etc/haproxy/haproxy.cfg ;;
  "restart nginx") nginx ;;
  "restart dnsmasq") dnsmasq --no-resolv --stop-dns-rebind --conf-file=/etc/dnsmasq.d/muster.conf ;;
  "restart unbound") unbound ;;
  *) return 2 ;;
  esac
}
