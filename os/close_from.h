#pragma once
// closefrom(3), which glibc has only since 2.34. Both functions are safe between fork and exec.

namespace ordeal::os {

/// Closes this descriptor and all higher ones.
void close_from(int first);

/// How close_from works before Linux 5.9: by the list in /proc.
void close_listed_from(int first);

}  // namespace ordeal::os
