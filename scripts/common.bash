# shellcheck shell=bash disable=SC2034
# Variables and functions that the other scripts share.

home=$(dirname "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")")

# Its time is that of the last successful build. It contains the home directory of the JDK that was used.
stamp=$home/target/built

# The programs that scripts/install downloads, because Debian lacks them or has too old a version.
downloaded=$home/target/downloads

# The kernel and the Debian roots of './vantage test --release'. They are not in target/, because they must stay root's.
machines=/var/cache/vantage-machines

say() { echo "vantage: $*" >&2; }

die() {
  say "$*"
  exit 1
}

project_version() { sed -En 's|.*<version>(.*)</version>.*|\1|p;T;q' "$home/pom.xml"; }

# Prints the usage of a script that takes no arguments and exits, if there are any.
# Usage: refuse_arguments USAGE "$@"
refuse_arguments() {
  [ $# -gt 1 ] || return 0
  echo "$1"
  [[ $2 == -h || $2 == --help ]] && exit
  exit 2
}

# Installs a JDK and Maven if they are missing, and selects them.
use_jdk() {
  "$home/scripts/install" build || exit
  JAVA_HOME=$("$home/scripts/find-java" javac) || exit
  export JAVA_HOME PATH=$JAVA_HOME/bin:$downloaded/bin:$PATH
}

# Succeeds if Open vSwitch can use the kernel's datapath. It loads the module if necessary, as Open vSwitch would.
has_kernel_datapath() { [ -d /sys/module/openvswitch ] || /sbin/modprobe openvswitch 2>/dev/null; }

# Gives the files that root has built, for example through 'sudo mn', to the owner of the sources. Otherwise the owner
# could not build again.
restore_owner() {
  [ -O "$home" ] || chown -Rh --reference="$home" "$home/target" "$home"/*/target 2>/dev/null || true
}
