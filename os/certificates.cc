#include "os/certificates.h"

#include <unistd.h>

#include <initializer_list>

namespace ordeal::os {

const char* system_certificates() {
  // Debian and Arch, the RHEL family, SUSE, and the rest.
  for (const char* path : {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
                           "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}) {
    if (::access(path, R_OK) == 0) return path;
  }
  return nullptr;
}

}  // namespace ordeal::os
