/* Exits with 0 if the name has an address. */
#include <netdb.h>
#include <stddef.h>

int main(int count, char** words) {
  struct addrinfo* found = NULL;
  return count != 2 || getaddrinfo(words[1], NULL, NULL, &found) != 0;
}
