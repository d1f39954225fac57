#!/bin/bash
# Checks this machine and says how to fix what is missing: 'vantage doctor [--json]'.
# This is a shell script, because Java itself may be missing. It exits with 1 if Vantage cannot run here.
set -u
PATH=$PATH:/usr/sbin:/sbin

sudo='sudo '
[ "$(id -u)" = 0 ] && sudo=
install="${sudo}apt-get install"
things=() states=() founds=() remedies=()

# Records the result of a check. Usage: finding THING good|limited|bad FOUND [WHAT TO DO]
finding() {
  things+=("$1") states+=("$2") founds+=("$3") remedies+=("${4:-}")
}

first_line() {
  timeout 5 "$@" 2>&1 </dev/null | sed -n '/[^ ]/{s/\x1b\[[0-9;]*m//g;p;q}'
}

# Checks that a program is installed. Usage: program THING PACKAGE COMMAND...
program() {
  if command -v "$3" >/dev/null; then
    finding "$1" good "$(first_line "${@:3}")"
  else
    finding "$1" limited 'not installed' "$install $2"
  fi
}

# Checks the version of a tool that the build needs. Usage: build_tool THING LEAST_VERSION COMMAND...
build_tool() {
  local version=none
  command -v "$3" >/dev/null && [[ $(timeout 5 "${@:3}" 2>&1) =~ (version\ \"|javac\ |Maven\ )([0-9.]+) ]] &&
    version=${BASH_REMATCH[2]}
  if [ "$version" != none ] && sort -CV <<<"$2"$'\n'"$version"; then
    finding "$1" good "$version"
  else
    finding "$1" bad "$version" "requires $2 or newer: ${sudo}scripts/install build"
  fi
}

size() {
  local cores memory found
  cores=$(nproc)
  memory=$(awk '/^MemTotal/ {print int($2 / 1024)}' /proc/meminfo)
  found="$cores cores, $memory MB"
  if [ "$cores" -ge 2 ] && [ "$memory" -ge 3000 ]; then
    finding size good "$found"
  else
    finding size limited "$found" 'three replicas on one machine need 2 cores and 3000 MB'
  fi
}

# Prints the response to a health check, and fails unless a replica answers at this address.
health_of() {
  local response
  response=$({ exec 3<>"/dev/tcp/$1/8181" && printf 'GET /health HTTP/1.0\r\n\r\n' >&3 && timeout 2 cat <&3; } 2>/dev/null)
  [[ $response == *'"ready"'* ]] && echo "$response"
}

# Checks the ports of 'vantage run' and of a cluster of three replicas.
ports() {
  local replica health port holder free=yes
  for replica in 127.0.0.1 127.0.0.2 127.0.0.3; do
    if health=$(health_of "$replica"); then
      finding ports good "used by Vantage, which runs on $replica"
      [[ $health == HTTP/???' 503'* ]] &&
        finding cluster limited "the replica on $replica is not ready" "'vantage replica list' shows why"
      return
    fi
  done
  for port in 6653 8181 5679 8190; do
    holder=$(ss -Hltnp "sport = :$port" 2>/dev/null | head -n 1)
    [ -z "$holder" ] && continue
    free=no
    if ! [[ $holder =~ \(\(\"([^\"]*)\",pid=([0-9]+) ]]; then
      finding ports limited "$port is in use" "find the process: ${sudo}ss -ltnp 'sport = :$port'"
    elif grep -qs io.vantage.server.cli.Main "/proc/${BASH_REMATCH[2]}/cmdline"; then
      finding ports good "$port is used by Vantage (process ${BASH_REMATCH[2]})"
    else
      finding ports limited "$port is used by ${BASH_REMATCH[1]}" "$(how_to_stop "${BASH_REMATCH[@]:1}")"
    fi
  done
  [ $free = yes ] && finding ports good 'all ports for local replicas are free'
}

how_to_stop() {
  case $1 in
    ovs-testcontrol*) echo "${sudo}service openvswitch-testcontroller stop" ;;
    *) echo "kill $2" ;;
  esac
}

switches() {
  program 'Open vSwitch' openvswitch-switch ovs-vsctl -V
  command -v ovs-vsctl >/dev/null || return
  local version ours='--custom mininet-topologies/vantage.py'
  [ -d /usr/share/vantage ] && ours='--controller vantage' # the Debian package
  if ! [ -d /proc/1 ]; then # /proc hides the processes of other users.
    finding ovs-vswitchd limited 'cannot be checked without root' 'sudo vantage doctor'
  elif ! pgrep -x ovs-vswitchd >/dev/null; then
    finding ovs-vswitchd limited 'not running' "${sudo}mn $ours starts it, and so does the demo"
  elif version=$(ovs-vsctl --timeout=2 get Open_vSwitch . ovs_version 2>/dev/null); then
    finding ovs-vswitchd good "running, ${version//\"/}"
    fail_modes
  elif [ -n "$sudo" ]; then # Only root may ask Open vSwitch.
    finding ovs-vswitchd good running
  else
    finding ovs-vswitchd limited 'not responding' 'service openvswitch-switch restart'
  fi
  if [ -d /sys/module/openvswitch ]; then
    finding datapath good "in the kernel"
  elif modinfo openvswitch >/dev/null 2>&1; then
    finding datapath limited 'kernel module not loaded' "${sudo}modprobe openvswitch"
  else
    finding datapath limited 'no kernel module' \
      "Mininet's own switches never connect. Use mn $ours (scripts: docs/guides/mininet.md)"
    program ethtool ethtool ethtool --version # for TCP on the userspace datapath
  fi
}

# Without its controller, a bridge in the default fail mode deletes its rules and forwards everything.
fail_modes() {
  local bridges
  read -r -d '' -a bridges < <(ovs-vsctl --timeout=2 --bare --columns=name find bridge 'controller!=[]' 'fail_mode!=secure')
  if [ ${#bridges[@]} -gt 0 ]; then
    finding 'fail mode' limited "${bridges[*]} would ignore all rules without a controller" \
      "ovs-vsctl set-fail-mode ${bridges[0]} secure"
  fi
}

rights() {
  if [ "$(id -u)" = 0 ]; then
    finding rights good root
  else
    finding rights limited 'not root' \
      'Mininet and Open vSwitch need sudo. Emulated switches do not: vantage demo --embedded'
  fi
}

print_table() {
  local i widths=(5 5 5)
  for i in "${!things[@]}"; do
    [ ${#things[i]} -gt "${widths[0]}" ] && widths[0]=${#things[i]}
    [ ${#states[i]} -gt "${widths[1]}" ] && widths[1]=${#states[i]}
    [ ${#founds[i]} -gt "${widths[2]}" ] && widths[2]=${#founds[i]}
  done
  local row="%-${widths[0]}s  %-${widths[1]}s  %-${widths[2]}s  %s\n"
  {
    # shellcheck disable=SC2059 # the format contains the widths
    printf "$row" CHECK STATE FOUND FIX
    for i in "${!things[@]}"; do
      # shellcheck disable=SC2059
      printf "$row" "${things[i]}" "${states[i]}" "${founds[i]}" "${remedies[i]}"
    done
  } | sed 's/ *$//'
}

quoted() {
  local text=${1//\\/\\\\}
  printf '"%s"' "${text//\"/\\\"}"
}

print_json() {
  local i comma=
  printf '['
  for i in "${!things[@]}"; do
    printf '%s\n  {"thing": %s, "state": %s, "found": %s, "remedy": %s}' "$comma" "$(quoted "${things[i]}")" \
      "$(quoted "${states[i]}")" "$(quoted "${founds[i]}")" "$(quoted "${remedies[i]}")"
    comma=,
  done
  printf '\n]\n'
}

build_tool Java 25 java -fullversion
if [ -n "${BASH_SOURCE[0]:-}" ]; then # Not needed in an installation, which reads this script from its jar.
  build_tool JDK 25 javac -version
  build_tool Maven 3.10 mvn -B -v
fi
size
ports
switches
program Mininet mininet mn --version
rights
finding logs good "of local replicas: $HOME/.vantage/logs"

if [ "${1:-}" = --json ]; then print_json; else print_table; fi
[[ " ${states[*]} " != *' bad '* ]]
