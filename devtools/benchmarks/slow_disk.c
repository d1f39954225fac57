/* A library for LD_PRELOAD. While the file in $SLOW_DISK exists, each flush takes as many milliseconds as it says. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static void wait_for_disk(void) {
  const char *path = getenv("SLOW_DISK");
  FILE *file = path ? fopen(path, "r") : NULL;
  int millis = 0;
  if (file) {
    if (fscanf(file, "%d", &millis) != 1) millis = 0;
    fclose(file);
  }
  for (; millis > 0 && access(path, F_OK) == 0; millis -= 10) usleep(10000);
}

int msync(void *start, size_t length, int flags) {
  wait_for_disk();
  return ((int (*)(void *, size_t, int))dlsym(RTLD_NEXT, "msync"))(start, length, flags);
}

int fsync(int descriptor) {
  wait_for_disk();
  return ((int (*)(int))dlsym(RTLD_NEXT, "fsync"))(descriptor);
}

int fdatasync(int descriptor) {
  wait_for_disk();
  return ((int (*)(int))dlsym(RTLD_NEXT, "fdatasync"))(descriptor);
}
