/* Works around two faults of the background garbage collector in the Native AOT runtime of .NET 10. Each stops all threads for a time
 * that grows with the heap, and a leader that is silent for 5 s is replaced.
 *
 * The linker's --wrap (BackgroundGc.props) puts these functions around two of the runtime's. BackgroundGcTests shows each fault with and
 * without them. Delete a function when a new runtime makes its test fail for the program without them. */
#include <stdbool.h>
#include <stdint.h>
#include <unistd.h>

#define SUSPEND_ALL_THREADS "_ZN11ThreadStore17SuspendAllThreadsEb"
#define CREATE_THREAD "_ZN15GCToEEInterface12CreateThreadEPFvPvES0_bPKc"

extern int32_t pending_suspensions __asm__("g_fSuspensionPending");
extern void *background_thread __asm__("_ZN3WKS7gc_heap10bgc_threadE");

void suspend_all_threads(void *store, bool waits) __asm__("__real_" SUSPEND_ALL_THREADS);
void announce_and_suspend(void *store, bool waits) __asm__("__wrap_" SUSPEND_ALL_THREADS);
bool create_thread(void (*run)(void *), void *argument, bool is_suspendable, const char *name) __asm__("__real_" CREATE_THREAD);
bool create_and_await_thread(void (*run)(void *), void *argument, bool is_suspendable, const char *name) __asm__("__wrap_" CREATE_THREAD);

/* The collector yields to a collection of young objects only while this counter is above zero, and nothing raises it
 * (dotnet/runtime#132064). Those collections waited until the whole heap was marked: 1.6 s with 350,000 tasks. */
void announce_and_suspend(void *store, bool waits)
{
    __atomic_add_fetch(&pending_suspensions, 1, __ATOMIC_SEQ_CST);
    suspend_all_threads(store, waits);
    __atomic_sub_fetch(&pending_suspensions, 1, __ATOMIC_SEQ_CST);
}

/* The collector's thread ends after 20 idle seconds. If the next one has not stored its identity when this call returns, the collection
 * blocks and compacts instead (dotnet/runtime#119383): 12 s with 830,000 tasks. No other thread of the collector is suspendable. */
bool create_and_await_thread(void (*run)(void *), void *argument, bool is_suspendable, const char *name)
{
    const int poll_microseconds = 100, max_polls = 10000;
    bool is_created = create_thread(run, argument, is_suspendable, name);
    for (int i = 0; is_created && is_suspendable && i < max_polls && !__atomic_load_n(&background_thread, __ATOMIC_ACQUIRE); i++)
        usleep(poll_microseconds);
    return is_created;
}
