// Notes a request as pending only after it has sent it. The response comes 0.3 ms later.
#define _GNU_SOURCE
#include <assert.h>
#include <pthread.h>
#include <sched.h>
#include <unistd.h>

static int ends[2];
static _Atomic int pending;

static void* respond(void* unused) {
  pthread_setschedparam(pthread_self(), SCHED_BATCH, &(struct sched_param){0});
  for (int request; read(ends[0], &request, sizeof request) > 0;) {
    usleep(300);
    assert(request <= pending);
  }
  return unused;
}

int main(void) {
  // On one processor, the responder cannot overtake a sender that only waits for its turn.
  cpu_set_t one;
  CPU_ZERO(&one);
  CPU_SET(sched_getcpu(), &one);
  sched_setaffinity(0, sizeof one, &one);
  pthread_t thread;
  if (pipe(ends) != 0 || pthread_create(&thread, 0, respond, 0) != 0) return 1;
  sleep(1);
  for (int request = 1; write(ends[1], &request, sizeof request) > 0; ++request) {
    pending = request;
    usleep(3000);
  }
}
