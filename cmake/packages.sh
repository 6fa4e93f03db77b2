# Sourced by ./run, ./test and ./package: installs the Debian packages that are missing, by name, and says so. Works as root and as
# an ordinary user with sudo; installs nothing, and needs no right, when everything is there. Debian's g++ and CMake are too old, so
# they must be in PATH. Without them, or where apt cannot supply the libraries, all comes from conda-forge.
#
# A name that ends in `?` is installed only if the system offers it. `boost-json` stands for a version of at least 1.81.

ORDEAL_BUILD_PACKAGES=(
  libc6-dev ninja-build boost-json
  librocksdb-dev libcurl4-openssl-dev libyaml-cpp-dev libfmt-dev libspdlog-dev prometheus-cpp-dev libcli11-dev zlib1g-dev libsodium-dev
  libarchive-dev libbz2-dev liblzma-dev libzstd-dev nettle-dev # see cmake/libarchive.cmake
  libgtest-dev libgmock-dev # ./run configures the build that ./test uses too
)
ORDEAL_RUN_PACKAGES=(iproute2 iptables e2fsprogs)
ORDEAL_PACKAGE_PACKAGES=(dpkg-dev file git help2man patchelf python3)
ORDEAL_STYLE_PACKAGES=(clang-22 clang-format clang-tidy-22 clang-tools-22 git python3 shellcheck flake8 mypy eslint node-typescript)
ORDEAL_TEST_PACKAGES=(ccache 'mold?' 'zsh?' 'fish?' curl procps python3 pkgconf git)
ORDEAL_SITE_PACKAGES=(mkdocs mkdocs-material)
ORDEAL_BENCH_PACKAGES=(libgrpc++-dev protobuf-compiler protobuf-compiler-grpc libprotobuf-dev)
ORDEAL_SANITIZER_PACKAGES=(clang-22 libclang-rt-22-dev)
ORDEAL_ARM64_PACKAGES=(clang-22 'binutils-aarch64-linux-gnu?' qemu-user)
# The systems of other makers in systems/. Installed without starting what they would run by themselves.
ORDEAL_SYSTEM_PACKAGES=(etcd-server redis-server redis-sentinel postgresql patroni python3-etcd python3-psycopg2 zookeeper python3-kazoo
  mariadb-server galera-4 rsync python3-pymysql rabbitmq-server python3-amqp nats-server openvswitch-switch)
# An engine of the tests' own, and what its compose project runs. Debian 13 has the client in a package of its own.
ORDEAL_DOCKER_PACKAGES=(docker.io 'docker-cli?' curl etcd-server)
# The programs in the images of docs/examples/shop, and the one with which Ordeal reads SQLite.
ORDEAL_SHOP_PACKAGES=(busybox-static gosu 'postgresql-15?' python3-psycopg2 python3-redis redis-server sqlite3)
# The machines of tests/ssh/lab. Installed without starting the server.
ORDEAL_SSH_PACKAGES=(openssh-client openssh-server sudo nftables)
# The guest of --env vm. Its kernel is only downloaded.
ORDEAL_GUEST_PACKAGES=(qemu-system-x86 erofs-utils busybox-static kmod)

ORDEAL_PROGRAMS=(ordeal ordeal-node ordeal-agent ordeal-keeper ordeal-supervisor ordeal-verify ordeal-shim)

ordeal_say() { printf '%s\n' "ordeal: $*" >&2; }

# ordeal_as_root COMMAND...: runs it with the rights that installing needs.
ordeal_as_root() {
  if [ "$(id -u)" -eq 0 ]; then
    "$@"
  elif command -v sudo >/dev/null; then
    sudo "$@"
  else
    ordeal_say "installing packages needs root. Run this once as root, or install sudo"
    return 1
  fi
}

ordeal_has_apt() { command -v apt-get >/dev/null && command -v dpkg-query >/dev/null; }

# ordeal_boost_minor: N if the installed headers are those of Boost 1.N, and nothing if there are none.
ordeal_boost_minor() {
  sed -n 's/^#define BOOST_LIB_VERSION "1_\([0-9]*\).*/\1/p' /usr/include/boost/version.hpp 2>/dev/null || true
}

# ordeal_boost_package: Boost.JSON in the installed version, or else in the oldest suitable version that apt offers.
ordeal_boost_package() {
  local minor
  minor=$(ordeal_boost_minor)
  if [ "${minor:-0}" -lt 81 ]; then
    minor=$(apt-cache pkgnames libboost-json1. | sed -n 's/^libboost-json1\.\([0-9]*\)-dev$/\1/p' | sort -n |
      awk '$1 >= 81 && !found++')
  fi
  echo "libboost-json1.${minor:-81}-dev"
}

# ordeal_missing PACKAGE...: prints this system's names of those that are not installed.
ordeal_missing() {
  local package name
  # One query for the usual case, because a query for each package would delay every start by a second.
  local names=("${@%\?}") states
  if [[ " $* " == *" boost-json "* ]]; then names=("${names[@]/#boost-json/$(ordeal_boost_package)}"); fi
  if states=$(dpkg-query -W -f '${db:Status-Status}\n' "${names[@]}" 2>/dev/null) && [ "$(sort -u <<<"$states")" = installed ]; then
    return 0
  fi
  for package in "$@"; do
    name=${package%\?}
    if [ "$name" = boost-json ]; then name=$(ordeal_boost_package); fi
    if dpkg-query -W -f '${db:Status-Status}\n' "$name" 2>/dev/null | grep -x installed >/dev/null; then continue; fi
    if [[ $package != *\? || -n $(apt-cache show "$name" 2>/dev/null) ]]; then echo "$name"; fi
  done
}

# ordeal_list_needs PACKAGE...: tells the user of a system without apt, once for each list.
ordeal_list_needs() {
  local names="${*%\?}"
  names=${names/boost-json/libboost-json-dev (1.81 or later)}
  if grep -qsxF "$names" build/needs.txt; then return 0; fi
  mkdir -p build && echo "$names" >>build/needs.txt
  ordeal_say "this system has no apt, so nothing is installed for you. You need the equivalents of these Debian packages: $names"
  ordeal_conda_program >/dev/null || ordeal_say "if you install micromamba, it supplies the compiler and the libraries. See docs/install.md"
}

# ordeal_apt_install PACKAGE...: installs those that are missing. Their names can change with the package lists.
ordeal_apt_install() {
  local missing
  mapfile -t missing < <(ordeal_missing "$@")
  # --no-remove: the development packages of two Boost versions exclude each other, and apt would remove one silently.
  # Automatic updates may hold the lock.
  ordeal_as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends --no-remove \
    -o DPkg::Lock::Timeout=600 "${missing[@]}"
}

# ordeal_install PACKAGE...: makes sure that all are installed.
ordeal_install() {
  if ! ordeal_has_apt; then
    ordeal_list_needs "$@"
    return
  fi
  local missing log
  missing=$(ordeal_missing "$@" | xargs)
  [ -n "$missing" ] || return 0
  ordeal_say "installing ${missing/libboost-json1.81-dev/Boost.JSON}"
  log=$(mktemp)
  # Package lists may be missing or old on a fresh machine.
  if ! ordeal_apt_install "$@" >"$log" 2>&1 &&
    ! { ordeal_as_root apt-get update -q && ordeal_apt_install "$@"; } >"$log" 2>&1; then
    tail -n 20 "$log" >&2
    ordeal_say "apt-get could not install $(ordeal_missing "$@" | xargs). See its output above"
    return 1
  fi
  rm -f "$log"
}

# ordeal_install_idle PACKAGE...: the same, and no service is started by it.
ordeal_install_idle() {
  local policy=/usr/sbin/policy-rc.d result=0
  if ! ordeal_has_apt || [ -e "$policy" ] || [ -z "$(ordeal_missing "$@")" ]; then
    ordeal_install "$@"
    return
  fi
  printf '#!/bin/sh\nexit 101\n' | ordeal_as_root sh -c "cat >$policy && chmod 755 $policy" || return 1
  ordeal_install "$@" || result=1
  ordeal_as_root rm -f "$policy"
  return "$result"
}

# ordeal_check_boost: stops when apt has installed a Boost that is too old. On other systems CMake checks the version.
ordeal_check_boost() {
  local minor
  minor=$(ordeal_boost_minor)
  if ! ordeal_has_apt || [ "${minor:-0}" -ge 81 ]; then return 0; fi
  ordeal_say "Ordeal needs the headers of Boost 1.81 or later. Install them with: apt-get install $(ordeal_boost_package)"
  return 1
}

# ordeal_conda_program: the first program that can install environment.yml. An activated shell has only functions of these names.
ordeal_conda_program() {
  local name
  for name in "${MAMBA_EXE:-micromamba}" mamba "${CONDA_EXE:-conda}"; do
    if type -P "$name"; then return 0; fi
  done
  return 1
}

# ordeal_use_conda: installs environment.yml into build/conda unless it is there, and selects it for the builds of this shell.
ordeal_use_conda() {
  local prefix=$PWD/build/conda wanted program folder
  wanted=$(sed "s/sysroot_linux-64/sysroot_linux-$(uname -m | sed s/x86_64/64/)/" environment.yml)
  if [ "$wanted" != "$(cat "$prefix/environment.yml" 2>/dev/null)" ]; then
    program=$(ordeal_conda_program) || { ordeal_say "this build needs micromamba, mamba or conda. See docs/install.md" && return 1; }
    ordeal_say "installing the compiler and the libraries from conda-forge into $prefix (1.5 GB)"
    # The new headers have the dates of their packages, so Ninja would keep what it compiled with the old ones.
    for folder in build/*/; do
      if ordeal_is_conda_build "$folder"; then find "$folder" \( -name '*.o' -o -name '*.gch' \) -delete; fi
    done
    mkdir -p build && rm -rf "$prefix" && echo "$wanted" >build/environment.yml
    if ! "$program" env create --yes --prefix "$prefix" --file build/environment.yml >build/conda.log 2>&1; then
      tail -n 20 build/conda.log >&2
      ordeal_say "${program##*/} could not install environment.yml. The full log is build/conda.log"
      return 1
    fi
    mv build/environment.yml "$prefix" # last, so that an interrupted installation is repeated
  fi
  export PATH=$prefix/bin:$PATH CC=$prefix/bin/gcc CXX=$prefix/bin/g++ CMAKE_PREFIX_PATH=$prefix
}

ordeal_can_use_apt() { ordeal_has_apt && { [ "$(id -u)" -eq 0 ] || command -v sudo >/dev/null || [ -z "$(ordeal_missing "$@")" ]; }; }

ordeal_is_conda_build() { grep -qs '^CMAKE_CXX_COMPILER:.*/build/conda/bin/' "$1/CMakeCache.txt"; }

# ordeal_is_at_least VERSION COMMAND...: whether the first number that the command prints is this version or a later one.
ordeal_is_at_least() {
  local found
  found=$("${@:2}" 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)*' | sed -n 1p) || true
  [[ $found && $(printf '%s\n' "$1" "$found" | sort -V | sed -n 1p) == "$1" ]]
}

ordeal_has_tools() { ordeal_is_at_least 16 "${CXX:-c++}" -dumpversion && ordeal_is_at_least 4.4 cmake --version; }

ordeal_install_build_packages() {
  ordeal_has_tools || { ordeal_say "this build needs g++ 16 and CMake 4.4, or later versions, in PATH" && return 1; }
  ordeal_install "${ORDEAL_BUILD_PACKAGES[@]}" && ordeal_check_boost
}

# ordeal_install_for_build [PACKAGE...]: the compiler and the libraries of build/dev. A build keeps the compiler that it began with.
# The further packages are installed if this user may: the simulator needs none, and a command that needs one says so.
ordeal_install_for_build() {
  local source=system
  if [ -e build/dev/build.ninja ] && ordeal_is_conda_build build/dev; then
    source=conda
  elif [ -e build/dev/build.ninja ] || ! ordeal_conda_program >/dev/null; then
    if ! ordeal_install_build_packages; then
      ordeal_say "to build with neither root nor a compiler, or on another Linux, install micromamba and delete build/dev. See docs/install.md"
      return 1
    fi
  elif ! { ordeal_has_tools && ordeal_can_use_apt "${ORDEAL_BUILD_PACKAGES[@]}" && ordeal_install_build_packages; }; then
    rm -f build/dev/CMakeCache.txt # of an attempt that failed to configure
    source=conda
  fi
  if [ $source = conda ]; then
    ordeal_use_conda || return 1
    # On a shared machine, sudo would ask for a password at every start, and then refuse.
    if ordeal_has_apt && { [ "$(id -u)" -eq 0 ] || sudo -n true 2>/dev/null; }; then ordeal_install "$@" || true; fi
  elif ! ordeal_has_apt || ordeal_can_use_apt "$@"; then
    ordeal_install "$@" || [ "$(id -u)" -ne 0 ] # sudo may refuse this user
  fi
}

# ordeal_configure PRESET: unless it is configured with these settings. Ninja runs CMake again when one of its files changes.
ordeal_configure() {
  local options=() settings stamp=build/$1/settings.txt
  # Fifty test programs are linked in a part of the time.
  if [[ $1 != release && ${CXX:-} != */build/conda/* ]] && command -v mold >/dev/null; then options+=(-DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=mold); fi
  # CI uses g++ 16. A new warning of another compiler must not stop a user's build.
  if [[ $("${CXX:-c++}" -dumpversion) != 16* ]]; then options+=(-DORDEAL_WERROR=OFF); fi
  settings="$PWD ${options[*]} $(cksum <CMakePresets.json)"
  # A newer cache means that somebody has run CMake with other settings.
  if [[ -e build/$1/build.ninja && -e build/$1/CMakeCache.txt && $stamp -nt build/$1/CMakeCache.txt && $(<"$stamp") == "$settings" ]]; then
    return 0
  fi
  mkdir -p "build/$1" && rm -f "$stamp"
  cmake --preset "$1" "${options[@]}" && echo "$settings" >"$stamp"
}

# ordeal_set_edited [SOURCE...]: build/dev compiles each of these by itself, and all others in unity files. See cmake/edited.cmake.
ordeal_set_edited() {
  local list=build/dev/edited.txt
  mkdir -p build/dev
  [ "$(cat $list 2>/dev/null)" = "$(printf '%s\n' "$@")" ] || printf '%s\n' "$@" >$list
}

# ordeal_build PRESET [TARGET...]: configures and builds quietly; the log is shown when it fails.
ordeal_build() {
  local preset=$1 log
  shift
  mkdir -p "build/$preset"
  log=build/$preset/build.log
  # -k 0: one file that does not compile leaves the other tests able to run.
  if ! { ordeal_configure "$preset" && cmake --build "build/$preset" -j "$(ordeal_jobs)" ${@:+--target "$@"} -- -k 0; } >"$log" 2>&1; then
    grep -E 'error|Error|FAILED' "$log" | head -n 40 >&2 || true
    tail -n 20 "$log" >&2
    ordeal_say "the build failed. The full log is $log"
    return 1
  fi
}

# ordeal_compilers_fitting: how many fit into the memory. One takes 2 GB for the largest unity files.
ordeal_compilers_fitting() {
  awk '/^MemTotal:/ { print int($2 / 2000000) }' /proc/meminfo 2>/dev/null || nproc
}

ordeal_jobs() {
  local jobs fitting
  jobs=$(nproc 2>/dev/null || echo 1)
  [ "$jobs" -gt 2 ] && jobs=$((jobs / 2))
  fitting=$(ordeal_compilers_fitting)
  if [ "${fitting:-$jobs}" -lt "$jobs" ]; then jobs=$((fitting > 1 ? fitting : 1)); fi
  echo "$jobs"
}
