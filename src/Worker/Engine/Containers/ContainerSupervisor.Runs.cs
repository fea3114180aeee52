using System.Globalization;
using Orchestrator.Runtime;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Engine.Containers.Supervision;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The container's runs: starts, stops, exits, restarts by policy, and its removal.</summary>
internal sealed partial class ContainerSupervisor
{
    internal static readonly TimeSpan DefaultGrace = TimeSpan.FromSeconds(10);

    private readonly ExitWaiters waiters = new();
    private readonly InboxTimer timer; // for the kill after the grace period, or for the next restart
    private TaskCompletionSource? removal; // while someone waits for it
    private int quickExits;
    private bool isRestarting; // a user restarts the container, so that it starts again right after it has ended
    private bool outOfMemoryPublished; // in this run

    internal Task<bool> StartAsync(CancellationToken stop) => inbox.InvokeAsync("start", async () =>
    {
        if (recorded.State is { Status: ContainerStatus.Running, Paused: true })
            throw new ContainerConflictException("cannot start a paused container, try unpause instead");
        if (recorded.State.Status == ContainerStatus.Running)
            return false;
        Snapshot.RefuseUnlessStartable();
        await timer.DropAsync();
        quickExits = 0;
        try
        {
            await StartOnceAsync(restarts: 0);
        }
        catch (ContainerStartException) when (recorded.Container.HostConfig.AutoRemove)
        {
            await RemoveNowAsync();
            throw;
        }

        return true;
    }, stop);

    internal async Task<bool> StopAsync(TimeSpan? grace, string? signal, CancellationToken stop)
    {
        var config = recorded.Container.Config;
        var number = ParseSignal(signal ?? config.StopSignal ?? "SIGTERM");
        var wait = grace ?? (config.StopTimeout is { } seconds ? TimeSpan.FromSeconds(seconds) : DefaultGrace);
        Task? exited = null;
        await inbox.InvokeAsync("stop", async () =>
        {
            if (recorded.State.Status == ContainerStatus.Restarting)
                await CancelRestartAsync();
            if (recorded.State.Status != ContainerStatus.Running)
                return;
            exited = waiters.Until(WaitCondition.NextExit);
            recorded.Keep(recorded.State with { StoppedByUser = true });
            await processes.SignalAsync(number);
            if (wait >= TimeSpan.Zero)
                await KillAfterAsync(wait);
        }, stop);
        if (exited is null)
            return false;
        await exited.WaitAsync(stop);
        services.Events.Publish(recorded.Container, "stop");
        return true;
    }

    internal async Task KillAsync(string? signal, CancellationToken stop)
    {
        var number = ParseSignal(signal is null or "" ? "SIGKILL" : signal);
        Task exited = Task.CompletedTask;
        await inbox.InvokeAsync("kill", async () =>
        {
            var stops = number == Signals.Kill || number == ParseSignal(recorded.Container.Config.StopSignal ?? "SIGTERM");
            if (recorded.State.Status == ContainerStatus.Restarting)
            {
                // No process gets the signal, but one that would stop the container ends its restarts.
                if (stops)
                    await CancelRestartAsync();
                return;
            }

            if (recorded.State.Status != ContainerStatus.Running)
                throw new ContainerConflictException($"cannot kill container: {Id}: container {Id} is not running");
            if (stops)
                recorded.Keep(recorded.State with { StoppedByUser = true });
            if (number == Signals.Kill)
                exited = waiters.Until(WaitCondition.NextExit);
            await processes.SignalAsync(number);
        }, stop);
        await exited.WaitAsync(stop);
    }

    /// <summary>Stops the container if it is running, then starts it with the same addresses.</summary>
    internal async Task RestartAsync(TimeSpan? grace, string? signal, CancellationToken stop)
    {
        await inbox.InvokeAsync("restart", () => Task.FromResult(SetRestarting(true)), CancellationToken.None);
        try
        {
            await StopAsync(grace, signal, stop);
            await StartAsync(stop);
        }
        finally
        {
            await inbox.PostAsync("restarted", async () =>
            {
                SetRestarting(false);
                ReleaseAddressesUnlessNeeded();
                if (recorded.Container.HostConfig.AutoRemove && recorded.State.Status == ContainerStatus.Exited)
                    await RemoveNowAsync();
            }, CancellationToken.None);
        }
    }

    internal async Task<ContainerWaitReply> WaitAsync(WaitCondition condition, CancellationToken stop)
    {
        Task<ContainerWaitReply>? ended = null;
        try
        {
            await inbox.InvokeAsync("wait", () =>
            {
                ended = condition == WaitCondition.NotRunning
                    && recorded.State.Status is not (ContainerStatus.Running or ContainerStatus.Restarting)
                    ? Task.FromResult(ExitReply())
                    : waiters.Until(condition);
                return Task.CompletedTask;
            }, stop);
        }
        catch (ContainerNotFoundException)
        {
            return ExitReply(); // removed since the caller found it: every condition is met, and the state does not change any more
        }

        return await ended!.WaitAsync(stop);
    }

    internal async Task RemoveAsync(ContainerRemoveOptions how, CancellationToken stop)
    {
        var removed = Task.CompletedTask;
        await inbox.InvokeAsync("remove", async () =>
        {
            var state = recorded.State;
            if (state.Status is ContainerStatus.Running or ContainerStatus.Restarting && !how.Force)
            {
                throw new ContainerConflictException(
                    $"cannot remove container \"/{recorded.Container.Name}\": container is {(state.Paused ? "paused and must be unpaused first" : $"{(state.Status == ContainerStatus.Running ? "running" : "restarting")}: stop the container before removing or force remove")}");
            }

            removal ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            removed = removal.Task;
            if (how.Volumes)
                recorded.Keep(recorded.State with { RemoveVolumes = true });
            if (state.Status == ContainerStatus.Running)
            {
                recorded.Keep(recorded.State with { StoppedByUser = true });
                await processes.SignalAsync(Signals.Kill);
            }
            else
            {
                await RemoveNowAsync();
            }
        }, stop);
        await removed.WaitAsync(stop);
    }

    /// <summary>Handles an exit that the runtime has seen. Handling it twice does no harm.</summary>
    internal Task ExitedAsync(ContainerExit exit) => inbox.PostAsync("exit", () => EndAsync(exit), CancellationToken.None);

    /// <summary>
    /// Handles an out-of-memory event: the kernel killed one of the container's processes, or would have. The container may keep running.
    /// </summary>
    internal Task OutOfMemoryAsync() => inbox.PostAsync("out of memory", () =>
    {
        if (recorded.State.Status == ContainerStatus.Running)
        {
            outOfMemoryPublished = true;
            oomKills.OnEvent();
            services.Events.Publish(recorded.Container, "oom");
        }

        return Task.CompletedTask;
    }, CancellationToken.None);

    /// <summary>
    /// Compares the container's state with the runtime's. A container that the runtime has lost has ended with an unknown exit code. A run
    /// that the runtime still has, but that is not recorded here, is deleted.
    /// </summary>
    internal Task ReconcileAsync() => inbox.PostAsync("reconcile", CheckAsync, CancellationToken.None);

    /// <summary>Called when the daemon starts: completes an interrupted removal, or restarts the container by its policy.</summary>
    /// <param name="wasRunning">Whether the container was running when the last daemon ended.</param>
    /// <param name="sandbox">The container's networks. The last daemon may have changed them without recording it.</param>
    internal Task ResumeAsync(bool wasRunning, Sandbox? sandbox) => inbox.PostAsync("resume", async () =>
    {
        var (state, config) = (recorded.State, recorded.Container.HostConfig);
        if (state.Status == ContainerStatus.Running)
        {
            if (sandbox is not null && !sandbox.Endpoints.Select(e => e.NetworkId).SequenceEqual(state.Endpoints.Select(e => e.NetworkId)))
                await connections.FollowAsync(sandbox);
            health.Resume();
            oomKills.Resume();
            return;
        }

        var again = state.Status == ContainerStatus.Restarting
            || ContainerRestartPlan.AtDaemonStart(Snapshot.RestartPolicy, state, wasRunning);
        if (state.Status is ContainerStatus.Removing or ContainerStatus.Dead
            || (state.Status == ContainerStatus.Exited && config.AutoRemove && !again))
        {
            await RemoveNowAsync();
            return;
        }

        if (again)
        {
            if (state.StoppedByUser)
                recorded.Keep(state with { StoppedByUser = false }); // the policy overrides the stop, also if the first attempts fail
            await RestartDueAsync();
        }

        ReleaseAddressesUnlessNeeded();
    }, CancellationToken.None);

    private async Task StartOnceAsync(int restarts)
    {
        try
        {
            await run.StartAsync(addresses, started =>
            {
                clients.Started();
                recorded.Set(StatePlan.Started(recorded.State, started, restarts, health.Begin()));
            });
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            var code = e is RuntimeException runtime ? runtime.ExitCode : 128;
            recorded.Keep(StatePlan.NotStarted(recorded.State, code, e.Message, services.Time.GetUtcNow()));
            await clients.EndWaitingAsync();
            if (restarts == 0)
                addresses.Release();
            throw new ContainerStartException(e.Message, code, e);
        }

        services.MemoryEvents.ReportArrival();
        services.Log.ContainerStarted(recorded.Container.Name, Id, recorded.State.Pid);
        services.Events.PublishNetworks(Id, "connect", recorded.State.Endpoints);
        services.Events.Publish(recorded.Container, "start");
        recorded.WakeHealthWatchers();
        health.Schedule();
        await host.Moved(Id);
    }

    /// <summary>Stops a container that waits for its next start.</summary>
    private async Task CancelRestartAsync()
    {
        await timer.DropAsync();
        recorded.Keep(recorded.State with { Status = ContainerStatus.Exited, StoppedByUser = true });
        waiters.Release(ExitReply(), WaitCondition.NotRunning);
        if (!isRestarting)
            addresses.Release();
    }

    private async Task KillAfterAsync(TimeSpan grace)
    {
        await timer.DropAsync();
        var pid = recorded.State.Pid;
        timer.Set(grace, "kill after the grace period", async () =>
        {
            if (recorded.State.Status != ContainerStatus.Running || recorded.State.Pid != pid)
                return;
            services.Log.GracePeriodExpired(Id, grace);
            await processes.SignalAsync(Signals.Kill);
        });
    }

    private async Task EndAsync(ContainerExit exit)
    {
        var before = recorded.State;
        if (before.Status != ContainerStatus.Running || exit.Pid != before.Pid)
            return;
        await timer.DropAsync();
        await health.EndAsync();
        await oomKills.EndAsync();
        var config = recorded.Container.HostConfig;
        var goes = removal is not null || (config.AutoRemove && !isRestarting);
        var ran = exit.ExitedAt - (before.StartedAt ?? exit.ExitedAt);
        quickExits = ran >= ContainerRestartPlan.BackoffResetTime ? 1 : quickExits + 1;
        var again = goes
            ? null
            : ContainerRestartPlan.After(Snapshot.RestartPolicy, exit.ExitCode, before.StoppedByUser, before.RestartCount, quickExits);
        // Write the exit to disk before the runtime forgets it. After a crash in between, the next daemon still knows the exit code and
        // whether to restart the container.
        recorded.Keep(oomKills.Attribute(StatePlan.Ended(before, exit, restarts: again is not null)));
        if (exit.Unknown)
            services.Log.ExitUnknown(Id);
        services.Log.ContainerEnded(recorded.Container.Name, Id, exit.ExitCode);
        if (exit.OomKilled && !outOfMemoryPublished)
            services.Events.Publish(recorded.Container, "oom");
        outOfMemoryPublished = false;
        services.Events.Publish(recorded.Container, "die", ("exitCode", exit.ExitCode.ToString(CultureInfo.InvariantCulture)));
        recorded.WakeHealthWatchers();
        clients.Ended();
        waiters.Release(ExitReply(), WaitCondition.NotRunning, WaitCondition.NextExit);

        await run.EndAsync();
        if (again is null && !isRestarting && recorded.State.Attached.Count > 0)
        {
            await run.Settled; // this host must not use the address any more when another container gets it
            addresses.Release();
        }

        if (goes)
            await RemoveNowAsync();
        else if (again is { } delay)
            timer.Set(delay, "restart", RestartDueAsync);
    }

    private async Task RestartDueAsync()
    {
        if (recorded.State.Status is ContainerStatus.Running or ContainerStatus.Removing)
            return;
        await timer.DropAsync();
        try
        {
            await StartOnceAsync(recorded.State.RestartCount + 1);
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            services.Log.ContainerWorkFailed(e, Id, "restart");
            var state = recorded.State with { RestartCount = recorded.State.RestartCount + 1 };
            recorded.Keep(state);
            quickExits++;
            if (ContainerRestartPlan.After(
                Snapshot.RestartPolicy, state.ExitCode, state.StoppedByUser, state.RestartCount, quickExits) is not { } delay)
            {
                addresses.Release();
                return;
            }

            recorded.Keep(state with { Status = ContainerStatus.Restarting });
            timer.Set(delay, "restart", RestartDueAsync);
        }
    }

    /// <summary>Asks the runtime about the container, and handles its end if it has ended.</summary>
    private async Task CheckAsync()
    {
        var known = (await services.Runtime.ListAsync(CancellationToken.None)).FirstOrDefault(r => r.Id == Id);
        var state = recorded.State;
        if (state.Status != ContainerStatus.Running)
        {
            if (known is not null)
                await run.ForgetAsync();
        }
        else if (known is null || known.Pid != state.Pid)
        {
            await EndAsync(
                new ContainerExit { Id = Id, Pid = state.Pid, ExitCode = 255, ExitedAt = services.Time.GetUtcNow(), Unknown = true });
        }
        else if (known.Exit is { } exit)
        {
            await EndAsync(exit);
        }
    }

    private async Task RemoveNowAsync()
    {
        await timer.DropAsync();
        try
        {
            if (recorded.State.Status != ContainerStatus.Dead)
                recorded.Keep(recorded.State with { Status = ContainerStatus.Removing });
            await run.RemoveAsync();
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            recorded.Keep(recorded.State with { Status = ContainerStatus.Dead, Error = e.Message });
            removal?.TrySetException(new IOException($"container {Id} could not be removed: {e.Message}", e));
            removal = null;
            throw;
        }

        inbox.Abandon();
        await clients.EndWaitingAsync();
        host.Forget(this);
        if (recorded.State.Attached.Count > 0)
            services.Cluster.Changed();
        recorded.EndHealthWatches();
        services.Events.Publish(recorded.Container, "destroy");
        removal?.TrySetResult();
        waiters.Release(ExitReply(), WaitCondition.NotRunning, WaitCondition.NextExit, WaitCondition.Removed);
    }

    private static int ParseSignal(string text) =>
        Signals.Parse(text) ?? throw new InvalidContainerException("signal", $"Invalid signal: {text}");
}
