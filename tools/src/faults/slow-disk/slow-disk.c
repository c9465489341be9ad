/*
 * Makes each wait for the disk longer. A member loads this before the C library (LD_PRELOAD). The file that QUORATE_DISK_DELAY names
 * has the delay in milliseconds; while it does not exist, the disk is as fast as usual.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/uio.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

static void delay(void) {
  int error = errno;
  const char *path = getenv("QUORATE_DISK_DELAY");
  FILE *file = path == NULL ? NULL : fopen(path, "re");
  unsigned ms = 0;
  if (file != NULL) {
    if (fscanf(file, "%u", &ms) != 1) ms = 0;
    fclose(file);
  }
  if (ms > 0) usleep(1000 * ms);
  errno = error;
}

#define FLUSH(name)          \
  int name(int fd) {         \
    delay();                 \
    return REAL(name)(fd);   \
  }
FLUSH(fsync)
FLUSH(fdatasync)

/* Only with O_DSYNC does a write wait for the disk. */
#define AT_PLACE(name, type, size)                           \
  ssize_t name(int fd, type data, size length, off_t from) { \
    if (fcntl(fd, F_GETFL) & O_DSYNC) delay();               \
    return REAL(name)(fd, data, length, from);               \
  }
AT_PLACE(pwrite, const void *, size_t)
AT_PLACE(pwrite64, const void *, size_t)
AT_PLACE(pwritev, const struct iovec *, int)
AT_PLACE(pwritev64, const struct iovec *, int)
