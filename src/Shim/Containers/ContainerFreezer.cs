using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.State;

namespace Orchestrator.Shim.Containers;

/// <summary>
/// Shares a container's one freezer between its user, who pauses it, and its volumes, which suspend it for an instant or for want of a
/// lease. The processes run while neither wants them frozen. Thread-safe.
/// </summary>
internal sealed class ContainerFreezer(Cgroup cgroup, ContainerStateFiles files)
{
    private readonly Lock guard = new();
    private readonly Dictionary<string, Suspension> suspensions = new(StringComparer.Ordinal);

    /// <summary>Whether the user has paused the container. Only used during a suspension: otherwise the kernel knows it.</summary>
    private bool isPaused;

    private bool isKilled;

    internal bool IsPaused
    {
        get
        {
            lock (guard)
                return suspensions.Count > 0 ? isPaused : cgroup.IsFrozen;
        }
    }

    internal void Pause()
    {
        lock (guard)
        {
            if (suspensions.Count > 0)
            {
                files.WriteSuspended(isPaused = true);
                return;
            }

            cgroup.TryFreeze(); // under the lock, so that a suspension that begins now sees the pause
        }

        try
        {
            cgroup.Freeze();
        }
        catch (RuntimeException)
        {
            Resume();
            throw;
        }
    }

    internal void Resume()
    {
        lock (guard)
        {
            if (suspensions.Count == 0)
            {
                cgroup.Thaw();
                return;
            }

            files.WriteSuspended(isPaused = false);
            cgroup.TryFreeze();
        }
    }

    /// <summary>Begins to freeze the processes, and returns whether all are frozen. Repeat it to wait for that.</summary>
    /// <param name="refusal">The error for an exec during the suspension; null: it is short, and execs wait.</param>
    internal bool Suspend(string reason, string? refusal)
    {
        lock (guard)
        {
            if (isKilled)
                return true;
            var isFirst = suspensions.Count == 0;
            suspensions.TryAdd(reason, new(refusal, new(TaskCreationOptions.RunContinuationsAsynchronously)));
            try
            {
                if (isFirst)
                    files.WriteSuspended(isPaused = files.WasPausedWhenSuspended ?? cgroup.IsFrozen);
            }
            catch (IOException)
            {
                cgroup.TryFreeze(); // a full disk must not keep a writer running
                throw;
            }

            return cgroup.TryFreeze();
        }
    }

    internal void Release(string reason)
    {
        lock (guard)
        {
            if (!suspensions.Remove(reason, out var suspension))
                return;
            try
            {
                if (suspensions.Count == 0)
                    EndSuspension();
            }
            finally
            {
                suspension.Ended.SetResult();
            }
        }
    }

    /// <summary>Ends a suspension that an earlier shim has left, unless this shim has suspended the container too.</summary>
    internal void Recover()
    {
        lock (guard)
        {
            if (suspensions.Count > 0 || files.WasPausedWhenSuspended is not { } wasPaused)
                return;
            isPaused = wasPaused;
            EndSuspension();
        }
    }

    /// <summary>With cgroup v1, a frozen process does not die of SIGKILL until it is thawed.</summary>
    internal void KillIfSuspended()
    {
        lock (guard)
        {
            isKilled |= suspensions.Count > 0;
            if (isKilled)
                cgroup.Kill();
        }
    }

    /// <summary>Completes when the present suspensions have ended.</summary>
    /// <exception cref="RuntimeException">One of them may last.</exception>
    internal Task UntilReleasedAsync(CancellationToken stop)
    {
        lock (guard)
        {
            if (suspensions.Count == 0)
                return Task.CompletedTask;
            return suspensions.Values.FirstOrDefault(s => s.Refusal is not null) is { } lasting
                ? throw new RuntimeException(lasting.Refusal!) { ExitCode = 126 }
                : Task.WhenAll(suspensions.Values.Select(s => s.Ended.Task)).WaitAsync(stop);
        }
    }

    private void EndSuspension()
    {
        if (!isPaused)
            cgroup.Thaw();
        files.DeleteSuspended();
    }

    private sealed record Suspension(string? Refusal, TaskCompletionSource Ended);
}
