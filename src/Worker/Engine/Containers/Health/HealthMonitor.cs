using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Supervision;

namespace Orchestrator.Worker.Engine.Containers.Health;

/// <summary>Runs the container's health check, one probe at a time. The next probe is scheduled when one has ended.</summary>
/// <param name="findProcess">Returns the container's own process, whose user, environment and limits a probe gets.</param>
internal sealed class HealthMonitor(
    ContainerServices services, RecordedContainer recorded, ContainerInbox inbox, Func<Task<OciProcess>> findProcess)
{
    private readonly HealthCheck? check = HealthCheck.From(recorded.Container.Config);
    private readonly InboxTimer timer = new(inbox, services.Time);
    private (Task Done, CancellationTokenSource Stop)? probing;

    /// <summary>The health of a container that has just started; null when it has no health check.</summary>
    internal ContainerHealth? Begin() => check is null ? null : HealthPlan.Begin(recorded.State.Health);

    /// <summary>Continues the health check of a container that was running when the daemon started. The recorded health is kept.</summary>
    internal void Resume()
    {
        if (check is null)
            return;
        if (recorded.State.Health is null)
            recorded.Keep(recorded.State with { Health = HealthPlan.Begin(null) });
        Schedule();
    }

    internal void Schedule()
    {
        if (check is null || recorded.State is not { Health: { } health, StartedAt: { } started, Pid: var pid })
            return;
        timer.Set(HealthPlan.NextProbeDelay(check, health, started, services.Time.GetUtcNow()), "probe", () => ProbeDueAsync(check, pid));
    }

    /// <summary>Stops the probe that is running, and schedules no other one.</summary>
    internal async ValueTask EndAsync()
    {
        await timer.DropAsync();
        if (probing is { } running)
        {
            probing = null;
            await running.Stop.CancelAsync();
            await running.Done.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            running.Stop.Dispose();
        }
    }

    private async Task ProbeDueAsync(HealthCheck asked, int pid)
    {
        if (recorded.State.Pid != pid)
            return;
        if (recorded.State.Status != ContainerStatus.Running || recorded.State.Paused)
        {
            Schedule(); // paused processes cannot answer
            return;
        }

        OciProcess process;
        try
        {
            process = (await findProcess()) with { Args = asked.Command, Terminal = false };
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            Probed(asked, pid, Failed(e)); // the container may have removed its own user
            return;
        }

        if (probing is { } last)
        {
            await last.Done; // it has sent its result and is about to end
            last.Stop.Dispose();
        }

        var stop = new CancellationTokenSource();
        probing = (ProbeAsync(asked, pid, process, stop.Token), stop);
    }

    private async Task ProbeAsync(HealthCheck asked, int pid, OciProcess process, CancellationToken stop)
    {
        try
        {
            HealthProbe found;
            var frozenBefore = FrozenTime();
            try
            {
                found = await new ProbeRunner(services.Runtime, services.Time).RunAsync(recorded.Id, process, asked.Timeout, stop);
            }
            catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
            {
                found = Failed(e);
            }

            var isVoid = HealthPlan.IsVoid(found, FrozenTime() - frozenBefore);
            await inbox.PostAsync("probed", () =>
            {
                if (!isVoid)
                    Probed(asked, pid, found);
                else if (recorded.State.Pid == pid)
                    Schedule();
                return Task.CompletedTask;
            }, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The container or the daemon is stopping, so nobody needs the result.
        }
    }

    private TimeSpan FrozenTime() => services.Volumes.FrozenTime(recorded.Container.Volumes.Select(mount => mount.Name));

    /// <summary>Counts a probe that could not run as a failed one. Without a result, no further probe would be scheduled.</summary>
    private HealthProbe Failed(Exception reason)
    {
        var now = services.Time.GetUtcNow();
        return new() { Start = now, End = now, ExitCode = -1, Output = reason.Message };
    }

    private void Probed(HealthCheck asked, int pid, HealthProbe found)
    {
        if (recorded.State.Pid != pid || recorded.State is not { Health: { } before, StartedAt: { } started })
            return;
        services.Metrics.HealthChecks.Add();
        if (found.ExitCode != 0)
            services.Metrics.HealthChecksFailed.Add();
        var next = HealthPlan.After(asked, before, found, started);
        recorded.Keep(next);
        if (next.Status != before.Status)
        {
            if (next.Status == HealthStatus.Unhealthy)
                services.Log.ContainerUnhealthy(
                    recorded.Container.Name, recorded.Id, next.FailingStreak, HealthPlan.FailureOutput(next) ?? "");
            services.Events.Publish(recorded.Container, "health_status: " + next.Status.ToWireName());
        }

        Schedule();
    }
}
