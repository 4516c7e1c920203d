// Cancels a thread once it is blocked in read(), and joins it.
#include <pthread.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

static int ends[2];
static _Atomic long reader_id;

static void* read_forever(void* unused) {
  reader_id = syscall(SYS_gettid);
  for (char byte; read(ends[0], &byte, 1) != 0;) {
  }
  return unused;
}

static int is_asleep(long thread) {
  char path[64], state = 0;
  snprintf(path, sizeof path, "/proc/self/task/%ld/stat", thread);
  FILE* file = fopen(path, "r");
  if (file == NULL) return 0;
  fscanf(file, "%*d %*s %c", &state);
  fclose(file);
  return state == 'S';
}

int main(void) {
  pthread_t thread;
  if (pipe(ends) != 0 || pthread_create(&thread, 0, read_forever, 0) != 0) return 1;
  while (!is_asleep(reader_id)) usleep(1000);
  pthread_cancel(thread);
  pthread_join(thread, 0);
  puts("canceled");
}
