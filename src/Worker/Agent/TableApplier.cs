using System.Runtime.CompilerServices;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Agent;

/// <summary>
/// Puts the versions of one table into effect. Ports, names and tunnels must end up as the managers want them even if no further message
/// comes, so one loop repeats what has failed, always with the newest version.
/// </summary>
internal sealed class TableApplier<T>(string operation, Func<T, CancellationToken, Task> apply, LoopServices loop) where T : class
{
    private readonly LoopWork work = new("agent", loop.Time, loop.Log);
    private readonly Wakeup wakeup = new();
    private volatile T? newest;

    /// <summary>Null: no repair is due. The box tells two requests with the same function from one.</summary>
    private StrongBox<Func<Task>>? afterRepair;

    internal T? Newest => newest;

    internal bool IsRepairing => Volatile.Read(ref afterRepair) is not null;

    /// <summary>The first attempt. It begins before this returns, and so before the tasks that need the table.</summary>
    internal Task<bool> TryApplyAsync(T table, CancellationToken stop)
    {
        newest = table;
        return work.TryAsync(operation, () => apply(table, stop), stop);
    }

    /// <param name="table">Null: unchanged.</param>
    internal async Task ApplyOrRepairAsync(T? table, CancellationToken stop)
    {
        if (table is not null && !await TryApplyAsync(table, stop))
            Repair(static () => Task.CompletedTask);
    }

    /// <param name="then">Runs when the newest version is in effect. It replaces that of an earlier call.</param>
    internal void Repair(Func<Task> then)
    {
        Volatile.Write(ref afterRepair, new(then));
        wakeup.Set();
    }

    internal async Task RunAsync(CancellationToken stop)
    {
        for (; ; await wakeup.WaitAsync(stop))
            await work.UntilDoneAsync(operation, () => RepairAsync(stop), stop);
    }

    private async Task RepairAsync(CancellationToken stop)
    {
        if (Volatile.Read(ref afterRepair) is not { } then)
            return;

        // The first attempt of a newer version may have overtaken this one.
        for (T? applied = null; applied != newest;)
            await apply(applied = newest!, stop);
        await then.Value!();
        Interlocked.CompareExchange(ref afterRepair, null, then);
    }
}
