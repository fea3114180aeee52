using System.Collections.Immutable;
using Orchestrator.Runtime;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>A container's records as a starting daemon finds them on the disk.</summary>
internal sealed record FoundContainer(string Id, StoredContainer? Container, StoredState? State)
{
    /// <summary>The reason why its record cannot be read; null when it can be read or does not exist.</summary>
    internal string? Damage { get; init; }
}

/// <summary>A container that is taken over.</summary>
/// <param name="WasRunning">Whether the container was running when the last daemon ended.</param>
/// <param name="Changed">Whether the state differs from the one on the disk.</param>
internal sealed record RecoveredContainer(StoredContainer Container, StoredState State, bool WasRunning, bool Changed);

/// <summary>
/// Combines the containers on the disk with those that the runtime knows. For a running container, the runtime's state counts.
/// </summary>
/// <param name="Keep">Containers to take over.</param>
/// <param name="Remove">Incomplete containers, and runs without a record. Everything that is left of them is to be removed.</param>
/// <param name="Forget">Kept containers whose exits are already on the disk, so that the runtime can forget them.</param>
internal sealed record RecoveryPlan(ImmutableArray<RecoveredContainer> Keep, ImmutableArray<string> Remove, ImmutableArray<string> Forget)
{
    internal static RecoveryPlan Build(
        IReadOnlyList<FoundContainer> found, IReadOnlyDictionary<string, ContainerRecord> running, DateTimeOffset now)
    {
        var keep = ImmutableArray.CreateBuilder<RecoveredContainer>();
        var remove = ImmutableArray.CreateBuilder<string>();
        foreach (var one in found.OrderBy(f => f.Id, StringComparer.Ordinal))
        {
            if (one.Container is null || one.Container.Id != one.Id)
                remove.Add(one.Id); // the daemon died while it created the container
            else
                keep.Add(Take(one.Container, one.State ?? new StoredState(), running.GetValueOrDefault(one.Id), now));
        }

        var owned = found.Select(f => f.Id).ToHashSet(StringComparer.Ordinal);
        remove.AddRange(running.Keys.Where(id => !owned.Contains(id)).Order(StringComparer.Ordinal));
        var forget = keep.Where(k => running.TryGetValue(k.Container.Id, out var record) && IsRecorded(k.State, record))
            .Select(k => k.Container.Id);
        return new RecoveryPlan(keep.ToImmutable(), remove.ToImmutable(), [.. forget]);
    }

    /// <summary>Whether the exit of this run is already on the disk, because the daemon died before the runtime forgot the run.</summary>
    private static bool IsRecorded(StoredState state, ContainerRecord record) =>
        record.Exit is not null && state.Status is ContainerStatus.Exited or ContainerStatus.Restarting
            && state.StartedAt == record.StartedAt;

    private static RecoveredContainer Take(StoredContainer container, StoredState state, ContainerRecord? record, DateTimeOffset now)
    {
        if (state.Status == ContainerStatus.Restarting && (state.IsRetired || TaskLabels.IsTask(container)))
            state = state with { Status = ContainerStatus.Exited }; // earlier releases let a client give it a restart policy
        var wasRunning = state.Status == ContainerStatus.Running || record is not null;
        if (state.Status is ContainerStatus.Removing or ContainerStatus.Dead || (record is not null && IsRecorded(state, record)))
            return new RecoveredContainer(container, state, wasRunning, Changed: false);
        if (record is not null)
        {
            // If the container has ended, the watch for exits reports it. Until then its state is that of a running container.
            // A client's stop that has not ended it was interrupted with the daemon, and says nothing about a later exit.
            var isStopped = state.Status == ContainerStatus.Running && state.StoppedByClient && record.Exit is not null;
            var taken = state with
            {
                Status = ContainerStatus.Running,
                Paused = record.Paused,
                PausedForDisk = state.PausedForDisk && (record.Paused || !state.Paused), // a trial is no unpause by a person
                Pid = record.Pid,
                StartedAt = record.StartedAt,
                StoppedByUser = state.Status == ContainerStatus.Running && state.StoppedByUser,
                StoppedByClient = isStopped,
            };
            return new RecoveredContainer(container, taken, WasRunning: true, Changed: true);
        }

        if (state.Status != ContainerStatus.Running)
            return new RecoveredContainer(container, state, wasRunning, Changed: false);
        return new RecoveredContainer(
            container,
            state with
            {
                Status = ContainerStatus.Exited,
                Paused = false,
                Pid = 0,
                ExitCode = 255,
                ExitUnknown = true,
                Error = "the exit code is unknown, because the container ended while neither the daemon nor the shim was running",
                FinishedAt = now,
            },
            WasRunning: true, Changed: true);
    }
}
