using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>
/// A container's two records: on the disk, and as the snapshot that everything except its supervisor sees. Only the supervisor's loop
/// changes them.
/// </summary>
internal sealed class RecordedContainer
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly ContainerServices services;
    private readonly InboxTimer retry;
    private TaskCompletionSource logEnded = NewSource();
    private TaskCompletionSource healthChanged = NewSource();
    private volatile ContainerSnapshot snapshot;

    internal RecordedContainer(ContainerServices services, ContainerInbox inbox, StoredContainer container, StoredState state)
    {
        this.services = services;
        retry = new InboxTimer(inbox, services.Time);
        Directory = new ContainerDirectory(services.Root, container.Id);
        if (state.Status != ContainerStatus.Running)
            logEnded.SetResult();
        snapshot = new ContainerSnapshot(container, state, logEnded.Task) { HealthChanged = healthChanged.Task };
    }

    internal ContainerDirectory Directory { get; }

    internal ContainerSnapshot Snapshot => snapshot;

    internal StoredContainer Container => snapshot.Container;

    internal StoredState State => snapshot.State;

    internal string Id => snapshot.Id;

    /// <summary>Writes the new state to disk, then shows it.</summary>
    internal void Set(StoredState next)
    {
        Directory.Write(next);
        Show(next);
    }

    /// <summary>The same for the container's record.</summary>
    internal void Set(StoredContainer next)
    {
        Directory.Write(next);
        snapshot = snapshot with { Container = next };
    }

    /// <summary>
    /// Records what has already happened. If the new state cannot be written, such as on a full disk, it is shown anyway and written later.
    /// </summary>
    internal void Keep(StoredState next)
    {
        try
        {
            Set(next);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            services.Log.NotRecorded(Id, e.Message);
            Show(next);
            retry.Set(RetryDelay, "record", RecordAsync);
        }
    }

    /// <summary>Keeps the result of a health check and wakes the watchers of the container's health.</summary>
    internal void Keep(ContainerHealth next)
    {
        var changed = healthChanged;
        healthChanged = NewSource();
        Keep(State with { Health = next });
        changed.TrySetResult();
    }

    /// <summary>Wakes the watchers of the container's health, because the container has started, ended, paused or lost a process.</summary>
    internal void WakeHealthWatchers()
    {
        var changed = healthChanged;
        healthChanged = NewSource();
        snapshot = snapshot with { HealthChanged = healthChanged.Task };
        changed.TrySetResult();
    }

    /// <summary>The same after the container was removed. Its health cannot change any more, so later watchers do not wait.</summary>
    internal void EndHealthWatches()
    {
        snapshot = snapshot with { HealthChanged = Task.CompletedTask };
        healthChanged.TrySetResult();
    }

    /// <summary>The runtime begins to start a run. The caller completes the source when the outcome is known.</summary>
    internal TaskCompletionSource BeginLaunch()
    {
        var launched = NewSource();
        snapshot = snapshot with { Launched = launched.Task };
        return launched;
    }

    /// <summary>Returns a task that completes when the log of the run that starts now has ended. It is shown with the next state.</summary>
    internal Task BeginLog()
    {
        logEnded = NewSource();
        return logEnded.Task;
    }

    internal void EndLog() => logEnded.TrySetResult();

    /// <summary>Stops the attempts to write a state that could not be written.</summary>
    internal ValueTask CloseAsync() => retry.DropAsync();

    private void Show(StoredState next) =>
        snapshot = new ContainerSnapshot(Container, next, logEnded.Task) { HealthChanged = healthChanged.Task };

    private Task RecordAsync()
    {
        try
        {
            Directory.Write(State);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            retry.Set(RetryDelay, "record", RecordAsync); // the first failure is already logged
        }

        return Task.CompletedTask;
    }

    private static TaskCompletionSource NewSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
