/* Lets the background garbage collector yield to the collections of young objects.
 *
 * The collector yields while g_fSuspensionPending is above zero, but the Native AOT runtime of .NET 10 never sets it
 * (dotnet/runtime#132064). Every thread then waits until the whole heap is marked: 14 s in a leader with 680,000 tasks.
 *
 * The linker's --wrap (Server.csproj) puts this around ThreadStore::SuspendAllThreads(bool). The variable is a counter, so a runtime
 * that sets it too is not disturbed. */
#include <stdbool.h>
#include <stdint.h>

extern int32_t g_fSuspensionPending;

void __real__ZN11ThreadStore17SuspendAllThreadsEb(void *store, bool waitForGcEvent);

void __wrap__ZN11ThreadStore17SuspendAllThreadsEb(void *store, bool waitForGcEvent)
{
    __atomic_add_fetch(&g_fSuspensionPending, 1, __ATOMIC_SEQ_CST);
    __real__ZN11ThreadStore17SuspendAllThreadsEb(store, waitForGcEvent);
    __atomic_sub_fetch(&g_fSuspensionPending, 1, __ATOMIC_SEQ_CST);
}
