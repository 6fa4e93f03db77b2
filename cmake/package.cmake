# The Debian packages, by CPack; `./package` builds what goes in and calls it. Component and package have one name.
include(GNUInstallDirs)

# What programs find by name lies in ../share/ordeal beside them, installed as well as in a build.
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/share/ordeal)
foreach(folder claims lessons plans systems)
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${folder} ${CMAKE_BINARY_DIR}/share/ordeal/${folder} SYMBOLIC)
endforeach()
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/share/doc/ordeal)
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/docs ${CMAKE_BINARY_DIR}/share/doc/ordeal/docs SYMBOLIC) # messages point to it
install(DIRECTORY docs DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/ordeal COMPONENT ordeal PATTERN __pycache__ EXCLUDE)
install(FILES README.md CHANGELOG.md CONTRIBUTING.md LICENSE THIRD_PARTY.md
        DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/ordeal COMPONENT ordeal)
install(DIRECTORY claims tools/serve/grafana k8s lessons plans systems
        DESTINATION ${CMAKE_INSTALL_DATADIR}/ordeal COMPONENT ordeal PATTERN __pycache__ EXCLUDE
        REGEX "/claims/programs/.*\\.py$"
        PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
# The pages link to each other, and to source files, as they lie in a checkout.
install(CODE "
  set(data \"${CMAKE_INSTALL_DATADIR}\")
  cmake_path(ABSOLUTE_PATH data BASE_DIRECTORY \"\${CMAKE_INSTALL_PREFIX}\")
  execute_process(COMMAND python3 -B \"${PROJECT_SOURCE_DIR}/cmake/package/relink.py\"
                          \"\$ENV{DESTDIR}\${data}/doc/ordeal\" \"\$ENV{DESTDIR}\${data}/ordeal\" COMMAND_ERROR_IS_FATAL ANY)"
  COMPONENT ordeal)

install(FILES cmake/package/completion.bash RENAME ordeal
        DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions COMPONENT ordeal)
install(FILES cmake/package/completion.zsh RENAME _ordeal
        DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions COMPONENT ordeal)
install(FILES cmake/package/completion.fish RENAME ordeal.fish
        DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d COMPONENT ordeal)

# Debian's C++ library is older than the compiler, so the package brings the compiler's. It has a folder of its own, because
# lib/ordeal is on the library path of nodes in pods.
install(FILES ${ORDEAL_CXX_LIBRARY} RENAME libstdc++.so.6 DESTINATION ${ORDEAL_RUNTIME_FOLDER} COMPONENT ordeal EXCLUDE_FROM_ALL OPTIONAL)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_VENDOR Ordeal)
set(CPACK_PACKAGE_CONTACT "Ordeal maintainers <ordeal@example.org>")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "") # each package has its own
set(CPACK_COMPONENTS_ALL ordeal libordeal-checkers1 libordeal-checkers-dev)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_COMPONENTS_GROUPING IGNORE)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
    OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)

# debian_package(NAME SECTION DESCRIPTION): the first line of the description is its summary.
macro(debian_package name section description)
  string(TOUPPER ${name} upper)
  set(CPACK_DEBIAN_${upper}_PACKAGE_NAME ${name})
  set(CPACK_DEBIAN_${upper}_PACKAGE_SECTION ${section})
  set(CPACK_DEBIAN_${upper}_DESCRIPTION "${description}")
  install(FILES cmake/package/copyright ${CMAKE_BINARY_DIR}/package/changelog.gz DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/${name}
          COMPONENT ${name} EXCLUDE_FROM_ALL)
endmacro()

debian_package(ordeal devel "finds out whether a replicated system keeps its promises
Ordeal starts a cluster of real node processes, each in a network namespace of
its own, drives a workload against them, cuts the network, kills and pauses
nodes, records every operation, and decides from the recorded history whether
what the clients saw was linearizable, causally consistent, serializable and
more. It also checks histories that Jepsen and other tools recorded, and runs
the same campaigns in virtual time.")
set(CPACK_DEBIAN_ORDEAL_PACKAGE_DEPENDS "iproute2, iptables")
set(CPACK_DEBIAN_ORDEAL_PACKAGE_RECOMMENDS "e2fsprogs") # for a real power loss
set(CPACK_DEBIAN_ORDEAL_PACKAGE_SUGGESTS "openssh-client, sqlite3") # for --env ssh, and for footprints
install(DIRECTORY ${CMAKE_BINARY_DIR}/package/man1 DESTINATION ${CMAKE_INSTALL_MANDIR} COMPONENT ordeal EXCLUDE_FROM_ALL)
# Headers alone, so its code is in our programs, and its licence wants to be seen.
install(FILES /usr/share/doc/libcli11-dev/copyright DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/ordeal RENAME copyright.CLI11
        COMPONENT ordeal EXCLUDE_FROM_ALL OPTIONAL) # only Debian has the file there

debian_package(libordeal-checkers1 libs "checks recorded histories of replicated systems (shared library)
A history of what clients asked and were answered goes in; valid, invalid or
unknown comes out, with the operations that contradict each other. This is the
library for C, Python, Go and whatever else can call C.")
set(CPACK_DEBIAN_LIBORDEAL-CHECKERS1_PACKAGE_CONTROL_EXTRA ${PROJECT_SOURCE_DIR}/cmake/package/shlibs)

# Recommended, not needed: the C library does without them.
set(CPACK_DEBIAN_LIBORDEAL-CHECKERS-DEV_PACKAGE_RECOMMENDS "libboost-json${Boost_VERSION_MAJOR}.${Boost_VERSION_MINOR}-dev, libfmt-dev, zlib1g-dev")
set(CPACK_DEBIAN_ENABLE_COMPONENT_DEPENDS ON)
set(CPACK_COMPONENT_LIBORDEAL-CHECKERS-DEV_DEPENDS libordeal-checkers1)
debian_package(libordeal-checkers-dev libdevel "checks recorded histories of replicated systems (development files)
Headers, the static library for C++, and what CMake and pkg-config need to
find the checkers of Ordeal. The C++ library also needs the development files
of fmt, Boost.JSON and zlib.")

include(CPack)
