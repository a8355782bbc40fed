// Counts its starts in a file, and prints what its threads and its resolver find.

#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <netdb.h>
#include <stdio.h>
#include <threads.h>
#include <unistd.h>

static mtx_t lock;
static int sum;

static int add([[maybe_unused]] void *argument) {
  for (int i = 0; i < 100; i++) {
    mtx_lock(&lock);
    int before = sum;
    thrd_yield();
    sum = before + 1;
    mtx_unlock(&lock);
  }
  return 0;
}

int main() {
  int file = open("/data/starts", O_WRONLY | O_CREAT | O_APPEND, 0644);
  if (write(file, ".", 1) != 1 || fsync(file) != 0 || fsync(open("/data", O_RDONLY)) != 0) err(1, "/data/starts");

  thrd_t threads[4];
  mtx_init(&lock, mtx_plain);
  for (int i = 0; i < 4; i++) thrd_create(&threads[i], add, nullptr);
  for (int i = 0; i < 4; i++) thrd_join(threads[i], nullptr);

  struct addrinfo *found;
  while (getaddrinfo("kubernetes", nullptr, &(struct addrinfo){.ai_family = AF_INET}, &found) != 0) sleep(1);
  const char *address = inet_ntoa(((struct sockaddr_in *)found->ai_addr)->sin_addr);

  printf("start %ld: the sum is %d, and the API is at %s\n", lseek(file, 0, SEEK_CUR), sum, address);
  fflush(stdout);
  pause();
}
