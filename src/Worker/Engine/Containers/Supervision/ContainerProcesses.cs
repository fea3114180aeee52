using System.Globalization;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Containers.Health;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>Signals and pauses the container's processes, and changes their limits while they run.</summary>
/// <param name="check">Called when the runtime refuses: finds out whether the container has just ended, and then handles its end.</param>
internal sealed class ContainerProcesses(ContainerServices services, RecordedContainer recorded, HealthMonitor health, Func<Task> check)
{
    internal async Task SignalAsync(int signal)
    {
        services.Events.Publish(recorded.Container, "kill", ("signal", signal.ToString(CultureInfo.InvariantCulture)));
        try
        {
            await services.Runtime.SignalAsync(recorded.Id, signal, CancellationToken.None);
        }
        catch (RuntimeException)
        {
            // The container may have just ended, with its exit still on the way, or the runtime has lost it.
            await check();
        }

        await ResumeForSignalAsync(signal);
    }

    /// <param name="cause">Null: a person asks for it.</param>
    internal Task PauseAsync(PauseCause? cause) => PauseAsync(recorded.State.With(cause));

    /// <summary>A pause by a person, or for another cause, stays.</summary>
    internal async Task ResumeAsync(PauseCause cause)
    {
        if (recorded.State.PauseCause != cause)
            return;
        if (recorded.State.Paused)
            await UnpauseAsync();
        recorded.Keep(recorded.State.With(null));
    }

    /// <summary>Lets a container that is paused for the disk run during a watch. Nothing is recorded, which would take time.</summary>
    internal async Task ThawAsync(Func<Task> watch)
    {
        if (recorded.State is not { Status: ContainerStatus.Running, Paused: true, PausedForDisk: true })
            throw new ContainerConflictException($"Container {recorded.Id} is not paused for the disk");
        await OnRuntimeAsync(() => services.Runtime.ResumeAsync(recorded.Id, CancellationToken.None));
        try
        {
            await watch();
        }
        finally
        {
            await OnRuntimeAsync(() => services.Runtime.PauseAsync(recorded.Id, CancellationToken.None));
        }
    }

    internal async Task UnpauseAsync()
    {
        RefuseUnlessRunning();
        if (!recorded.State.Paused)
            throw new ContainerConflictException($"Container {recorded.Id} is not paused");
        await OnRuntimeAsync(ResumeAsync);
    }

    /// <summary>Changes the limits, also for later starts. Returns a warning for each limit that this host cannot enforce.</summary>
    internal async Task<IReadOnlyList<string>> UpdateAsync(ContainerUpdateRequest request)
    {
        if (recorded.State.Status is ContainerStatus.Removing or ContainerStatus.Dead)
            throw new ContainerConflictException(
                $"Cannot update container {recorded.Id}: container is marked for removal and cannot be \"update\"");
        var addsRestarts = request.RestartPolicy is { Name: not (null or "" or "no") };
        if (addsRestarts && recorded.Snapshot is { IsTask: true } task)
        {
            throw new ContainerConflictException($"container {task.Container.Name} belongs to a task, and would restart beside the task's "
                + $"replacement: use \"orch service update --restart-condition any {task.ServiceName}\"");
        }

        var problems = new List<Problem>();
        var plan = ContainerUpdatePlan.Build(recorded.Container.HostConfig, request, services.Facts, problems);
        var warnings = plan.Warnings.ToList();
        if (problems is [{ Where: ContainerUpdatePlan.RestartPolicyField } conflict])
            throw new ContainerConflictException(conflict.Message);
        if (problems.Count > 0)
            throw new InvalidContainerException(problems);
        // The kernel first: a recorded limit that the kernel refuses would prevent the next start.
        if (recorded.State.Status == ContainerStatus.Running && plan.Change is { } change)
            await OnRuntimeAsync(
                async () => warnings.AddRange(await services.Runtime.UpdateAsync(recorded.Id, change, CancellationToken.None)));
        recorded.Set(recorded.Container with { HostConfig = plan.Next });
        services.Events.Publish(recorded.Container, "update");
        return warnings;
    }

    /// <param name="marked">It is recorded first, so that after a crash the next daemon knows whose pause it finds.</param>
    private async Task PauseAsync(StoredState marked)
    {
        if (recorded.State.Status == ContainerStatus.Restarting)
            throw new ContainerConflictException($"Container {recorded.Id} is restarting, wait until the container is running");
        RefuseUnlessRunning();
        if (recorded.State.Paused)
            throw new ContainerConflictException($"container {recorded.Id} is already paused");
        if (marked.PauseCause != recorded.State.PauseCause)
            recorded.Keep(marked);
        await health.EndAsync(); // a probe would be paused, too, and time out
        await OnRuntimeAsync(() => services.Runtime.PauseAsync(recorded.Id, CancellationToken.None));
        recorded.Keep(recorded.State with { Paused = true });
        recorded.WakeHealthWatchers();
        services.Events.Publish(recorded.Container, "pause");
    }

    /// <summary>
    /// Resumes a paused container so that it can handle a signal, because a paused process receives none. As in Docker, this is done for
    /// the stop signal and SIGKILL, and for every signal if the container sets no stop signal.
    /// </summary>
    private async Task ResumeForSignalAsync(int signal)
    {
        var stops = recorded.Container.Config.StopSignal;
        var mustResume = signal == Signals.Kill || string.IsNullOrEmpty(stops) || signal == Signals.Parse(stops);
        if (!recorded.State.Paused || recorded.State.Status != ContainerStatus.Running || !mustResume)
            return;
        try
        {
            await ResumeAsync();
        }
        catch (RuntimeException)
        {
            await check(); // it may have ended by the signal
        }
    }

    private async Task ResumeAsync()
    {
        await services.Runtime.ResumeAsync(recorded.Id, CancellationToken.None);
        recorded.Keep(recorded.State with { Paused = false });
        recorded.WakeHealthWatchers();
        services.Events.Publish(recorded.Container, "unpause");
        health.Schedule();
    }

    private void RefuseUnlessRunning()
    {
        if (recorded.State.Status != ContainerStatus.Running)
            throw new ContainerConflictException($"Container {recorded.Id} is not running");
    }

    /// <summary>
    /// Calls the runtime. If the call fails because the container has just ended, the error says that the container is not running.
    /// </summary>
    private async Task OnRuntimeAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (RuntimeException)
        {
            await check();
            RefuseUnlessRunning();
            throw;
        }
    }
}
