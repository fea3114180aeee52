using System.Runtime.CompilerServices;
using Orchestrator.Runtime;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Execs;
using Orchestrator.Worker.Engine.Containers.Files;
using Orchestrator.Worker.Engine.Containers.Forwarding;
using Orchestrator.Worker.Engine.Containers.Logs;
using Orchestrator.Worker.Engine.Containers.Memory;
using Orchestrator.Worker.Engine.Containers.Payloads;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Engine.Containers.Supervision;
using Orchestrator.Worker.Engine.Containers.Usage;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The containers of this host. References are full ids, unambiguous id prefixes or names.</summary>
public sealed class ContainerHost : IAsyncDisposable
{
    private readonly ContainerServices services;
    private readonly ContainerIndex index = new();
    private readonly ContainerCreator creation;
    private readonly LogForwarding forwarding;
    private readonly Lock guard = new();
    private readonly Dictionary<ContainerSupervisor, Task> loops = [];
    private IReadOnlySet<string> wasRunning = new HashSet<string>(); // ids of the containers that ran when the last daemon ended
    private bool isClosed;

    public ContainerHost(ContainerServices services)
    {
        this.services = services;
        (creation, forwarding) = (new ContainerCreator(services, index), new LogForwarding(services, new DirectoryWatch()));
        Execs = new ExecService(services, index);
        (Content, Usage) = (new ContainerContent(services, index), new UsageReader(services, index));
    }

    internal ContainerMetrics Metrics => services.Metrics;
    internal MemoryUsers Memory => new(services, index, Execs);
    internal DirectoryWatch Directories => forwarding.Watch;
    internal TaskClaims Claims { get; } = new();
    internal ReplicaContainers Replicas => new(index);
    internal EndedContainers Ended => new(index, Claims);

    /// <summary>Additional programs in running containers.</summary>
    internal ExecService Execs { get; }

    /// <summary>The containers' files.</summary>
    internal ContainerContent Content { get; }

    /// <summary>The resource usage of the running containers.</summary>
    internal UsageReader Usage { get; }

    /// <summary>The limits that this host can enforce.</summary>
    internal CgroupSupport Limits => services.Facts.Limits;

    /// <summary>
    /// Takes over the containers that still run, finds out which ones have ended, and removes incomplete containers and leftovers. Call it
    /// once, before anything else.
    /// </summary>
    /// <returns>The ids of the containers that run.</returns>
    internal async Task<IReadOnlySet<string>> RecoverAsync(CancellationToken stop)
    {
        var plan = await new ContainerRecovery(services).RunAsync(stop);
        var work = new LoopWork("start", services.Time, services.Log);
        foreach (var taken in plan.Keep)
            await work.TryAsync(
                $"taking over container {taken.Container.Name} ({taken.Container.Id})", () => TakeOverAsync(taken, stop), stop);

        var running = plan.Keep.Where(k => k.State.Status == ContainerStatus.Running).Select(k => k.Container.Id)
            .ToHashSet(StringComparer.Ordinal);
        services.Log.Recovered(running.Count, plan.Keep.Length - running.Count, plan.Remove.Length);
        wasRunning = plan.Keep.Where(k => k.WasRunning).Select(k => k.Container.Id).ToHashSet(StringComparer.Ordinal);
        return running;
    }

    /// <summary>
    /// Restarts containers by their policies and completes interrupted removals. Call it when the networks have been restored.
    /// </summary>
    internal async Task ResumeAsync()
    {
        var sandboxes = await services.Networks.ListSandboxesAsync(CancellationToken.None);
        // A container can only be linked to older ones, and those must run before it starts.
        foreach (var supervisor in index.All().OrderBy(l => l.Snapshot.Container.Links.Count > 0).ThenBy(l => l.Snapshot.Container.Created))
        {
            var links = supervisor.Snapshot.Container.Links; // their targets may be removed at any time
            foreach (var target in links.Select(link => index.TryGet(link.ContainerId)).OfType<ContainerSupervisor>())
                await target.SettledAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await supervisor.ResumeAsync(wasRunning.Contains(supervisor.Id), sandboxes.GetValueOrDefault(supervisor.Id));
        }
    }

    /// <summary>
    /// Reports to each container that it has ended, until cancelled. When called again after a failure, it also finds the exits in between.
    /// </summary>
    internal async Task WatchExitsAsync(CancellationToken stop)
    {
        var exits = services.Runtime.WatchExitsAsync(stop);
        // A restarted shim may have lost containers, or list some that were being started or deleted when the previous shim died.
        var known = (await services.Runtime.ListAsync(stop)).ToDictionary(r => r.Id, r => r.Pid, StringComparer.Ordinal);
        foreach (var supervisor in index.All()
            .Where(l => known.TryGetValue(l.Id, out var pid) ? pid != l.Snapshot.State.Pid : l.Snapshot.IsRunning))
            await supervisor.ReconcileAsync();
        await foreach (var exit in exits)
        {
            if (index.TryGet(exit.Id) is { } supervisor)
                await supervisor.ExitedAsync(exit);
        }

        throw new RuntimeException("exit events stopped, because the shim has ended");
    }

    /// <summary>Reports to each container that it ran out of memory, until cancelled.</summary>
    internal async Task WatchOutOfMemoryAsync(CancellationToken stop)
    {
        await foreach (var id in services.Runtime.WatchOutOfMemoryAsync(stop))
        {
            if (index.TryGet(id) is { } supervisor)
                await supervisor.OutOfMemoryAsync();
        }

        throw new RuntimeException("out-of-memory events stopped, because the shim has ended");
    }

    /// <summary>Creates a container. If no name is given, it gets a generated one.</summary>
    /// <exception cref="InvalidContainerException">The request is invalid; the exception lists all problems.</exception>
    /// <exception cref="ContainerConflictException">The name is in use.</exception>
    /// <exception cref="ImageException">No such image.</exception>
    internal Task<CreatedContainer> CreateAsync(ContainerCreateRequest request, string? name, CancellationToken stop) =>
        CreateAsync(request, name, ContainerFiles.None, stop);

    /// <summary>The same for a task's container, whose secrets and configs are never written to disk.</summary>
    internal async Task<CreatedContainer> CreateAsync(
        ContainerCreateRequest request, string? name, ContainerFiles files, CancellationToken stop)
    {
        var (container, warnings) = await services.Metrics.Actions.MeasureAsync(
            ContainerMetrics.Create, () => creation.CreateAsync(request, name, files, stop));
        Begin(container, new StoredState(), files);
        services.Events.Publish(container, "create");
        return new CreatedContainer(container.Id, warnings);
    }

    /// <summary>Gives a container of an earlier daemon its secrets and configs again. It cannot be started without them.</summary>
    internal void RestoreFiles(string reference, ContainerFiles files) => index.TryFind(reference)?.RestoreFiles(files);

    /// <summary>Starts the container; false when it is already running.</summary>
    /// <exception cref="ContainerStartException">The container could not be started.</exception>
    internal Task<bool> StartAsync(string reference, CancellationToken stop) =>
        services.Metrics.Actions.MeasureAsync(ContainerMetrics.Start, () => index.Find(reference).StartAsync(stop));

    /// <summary>Sends the stop signal, and kills the container after the grace period. False when it was not running.</summary>
    /// <param name="grace">Null: the container's own grace period, or ten seconds. Negative: no limit.</param>
    /// <param name="signal">A signal's name, with or without SIG, or its number. Null: the stop signal of the container or its image, or
    /// SIGTERM.</param>
    /// <param name="stop">Cancels the waiting, not the stop.</param>
    internal Task<bool> StopAsync(string reference, TimeSpan? grace, string? signal, CancellationToken stop) =>
        services.Metrics.Actions.MeasureAsync(ContainerMetrics.Stop, () => index.Find(reference).StopAsync(grace, signal, stop));

    /// <exception cref="ContainerConflictException">The container is not running.</exception>
    internal Task KillAsync(string reference, string? signal, CancellationToken stop) => index.Find(reference).KillAsync(signal, stop);

    /// <summary>Stops the container if it is running, then starts it.</summary>
    internal async Task RestartAsync(string reference, TimeSpan? grace, string? signal, CancellationToken stop)
    {
        var supervisor = index.Find(reference);
        await supervisor.RestartAsync(grace, signal, stop);
        services.Events.Publish(supervisor.Snapshot.Container, "restart");
    }

    /// <summary>Removes the container and everything that it wrote.</summary>
    /// <param name="stop">Cancels the waiting, not the removal.</param>
    /// <exception cref="ContainerConflictException">The container is running, and its removal is not forced.</exception>
    internal Task RemoveAsync(string reference, ContainerRemoveOptions how, CancellationToken stop) =>
        services.Metrics.Actions.MeasureAsync(ContainerMetrics.Delete, async () =>
    {
        await index.Find(reference).RemoveAsync(how, stop);
        return true;
    });

    /// <summary>Removes a link of a container to another one.</summary>
    /// <exception cref="ContainerNotFoundException">There is no such container, or it has no such link.</exception>
    internal Task UnlinkAsync(string reference, string alias, CancellationToken stop) => index.Find(reference).UnlinkAsync(alias, stop);

    internal async Task RenameAsync(string reference, string name, CancellationToken stop)
    {
        var supervisor = index.Find(reference);
        name = name.TrimStart('/');
        RequestCheck.CheckName(name);
        var before = supervisor.Snapshot.Container.Name;
        if (before == name)
            throw new InvalidContainerException("name", "Renaming a container with the same name as its current name");
        index.Reserve(name, supervisor.Id);
        try
        {
            await supervisor.RenameAsync(name, stop);
        }
        catch
        {
            index.FreeName(name);
            throw;
        }

        index.FreeName(before);
    }

    /// <exception cref="ContainerConflictException">The container is not running, or is already paused.</exception>
    internal Task PauseAsync(string reference, CancellationToken stop) => index.Find(reference).PauseAsync(stop);

    /// <exception cref="ContainerConflictException">The container is not paused.</exception>
    internal Task UnpauseAsync(string reference, CancellationToken stop) => index.Find(reference).UnpauseAsync(stop);

    internal NodePauses Pauses => new(id => index.Find(id));

    /// <summary>Changes the limits or the restart policy. Returns a warning for each limit that this host cannot enforce.</summary>
    /// <exception cref="InvalidContainerException">The limits are invalid; the exception lists all problems.</exception>
    internal Task<IReadOnlyList<string>> UpdateAsync(string reference, ContainerUpdateRequest request, CancellationToken stop) =>
        index.Find(reference).UpdateAsync(request, stop);

    /// <summary>Attaches a client to a container's stdio, or to that of its next run if it is not running.</summary>
    /// <exception cref="ContainerConflictException">The container is paused, restarting or being removed.</exception>
    internal Task<StdioAttachment> AttachAsync(string reference, CancellationToken stop)
    {
        var supervisor = index.Find(reference);
        if (ContainerViews.RunState(supervisor.Snapshot.State) is ContainerRunState.Paused or ContainerRunState.Restarting)
            supervisor.Snapshot.RefuseUnlessUsable("attach");
        return supervisor.AttachAsync(stop);
    }

    /// <summary>A client detached from a container's terminal by its keys; the container keeps running.</summary>
    internal void DetachedFrom(string id)
    {
        if (index.TryGet(id) is { } supervisor)
            services.Events.Publish(supervisor.Snapshot.Container, "detach");
    }

    /// <summary>Sets the size of the container's terminal.</summary>
    /// <exception cref="ContainerConflictException">The container is not running.</exception>
    internal Task ResizeAsync(string reference, int rows, int columns, CancellationToken stop) =>
        index.Find(reference).ResizeAsync(rows, columns, stop);

    /// <summary>Connects the container to one more network, given by name. A running container joins it at once.</summary>
    /// <exception cref="ContainerConflictException">The container is already connected to it.</exception>
    /// <exception cref="InvalidContainerException">The container cannot join that network.</exception>
    internal Task ConnectAsync(string reference, string network, EndpointSettings? settings, CancellationToken stop) =>
        index.Find(reference).ConnectAsync(network, settings, stop);

    /// <exception cref="ContainerConflictException">The container is not connected to that network.</exception>
    internal Task DisconnectAsync(string reference, string network, CancellationToken stop) =>
        index.Find(reference).DisconnectAsync(network, stop);

    /// <summary>
    /// Takes containers that are not tasks off the cluster's networks, because this host leaves the cluster. The containers keep running.
    /// </summary>
    internal async Task LeaveClusterAsync(CancellationToken stop)
    {
        foreach (var container in Snapshots().Where(
            c => c.State.Status is ContainerStatus.Running or ContainerStatus.Restarting && !ContainerNetworks.IsTask(c.Container.Config)))
        {
            foreach (var endpoint in container.State.Endpoints.Where(e => HostNetwork.IsClusterId(e.NetworkId)))
            {
                try
                {
                    await DisconnectAsync(container.Id, endpoint.NetworkName, stop);
                    services.Log.LeftWithCluster(container.Container.Name, endpoint.NetworkName);
                }
                catch (Exception e) when (e is ContainerNotFoundException or ContainerConflictException or NetworkException)
                {
                    services.Log.ContainerWorkFailed(e, container.Id, $"leaving network {endpoint.NetworkName}");
                }
            }
        }
    }

    /// <summary>Waits for the condition and returns the exit code. An unknown container throws before the first await.</summary>
    internal Task<ContainerWaitReply> WaitAsync(string reference, WaitCondition condition, CancellationToken stop) =>
        index.Find(reference).WaitAsync(condition, stop);

    /// <summary>Completes when a container that has ended no longer uses its addresses.</summary>
    internal Task SettledAsync(string reference, CancellationToken stop) => index.Find(reference).SettledAsync(stop);

    /// <summary>Yields the container now and after each change of its health, until the container no longer exists.</summary>
    internal async IAsyncEnumerable<ContainerSnapshot> WatchHealthAsync(string reference, [EnumeratorCancellation] CancellationToken stop)
    {
        while (index.TryFind(reference)?.Snapshot is { } now)
        {
            yield return now;
            await now.HealthChanged.WaitAsync(stop);
        }
    }

    /// <summary>Lists containers, the newest first.</summary>
    /// <exception cref="InvalidContainerException">A filter is invalid.</exception>
    internal IReadOnlyList<ContainerSummary> List(ContainerQuery query)
    {
        var (now, all) = (services.Time.GetUtcNow(), Snapshots());
        return
        [
            .. from found in ContainerFilter.Apply(query, all)
               let summary = ContainerViews.Summary(found, now, services.Volumes)
               select summary with { Names = [.. summary.Names, .. LinkPlan.NamesOf(found.Id, all).Select(n => "/" + n)] },
        ];
    }

    internal ContainerInspect Inspect(string reference)
    {
        var supervisor = index.Find(reference);
        var inspect = ContainerViews.Inspect(supervisor.Snapshot, new ContainerDirectory(services.Root, supervisor.Id), services.AppArmor);
        var host = services.Facts.WithDefaultUlimits(inspect.HostConfig);
        return inspect with
        {
            Mounts = [.. inspect.Mounts.Select(mount => ContainerViews.WithVolumePath(mount, services.Volumes))],
            ExecIds = Execs.ActiveIdsFor(supervisor.Id),
            HostConfig = host with { Links = LinkPlan.Shown(supervisor.Snapshot.Container, TryFind) },
        };
    }

    /// <summary>Reads the container's log. An unknown container throws at the call, not at the first read.</summary>
    internal IAsyncEnumerable<LogRecord> ReadLogsAsync(string reference, LogQuery query, CancellationToken stop)
    {
        var snapshot = index.Find(reference).Snapshot;
        var target = LogPlan.TargetFor(new ContainerDirectory(services.Root, snapshot.Id), snapshot.Container);
        return !LogPlan.IsReadable(snapshot.Container.HostConfig.LogConfig)
            ? throw new LogsNotKeptException()
            : LogReader.ReadAsync(target.Path, query, forwarding.Watch, snapshot.LogEnded, stop, LogCodec.For(target.Format));
    }

    /// <summary>Whether a container with this id is running. The removal of images needs to know.</summary>
    internal bool IsRunning(string id) => index.TryGet(id)?.Snapshot.IsRunning ?? false;

    /// <summary>The container as it is now; null when there is none.</summary>
    public ContainerSnapshot? TryFind(string reference) => index.TryFind(reference)?.Snapshot;

    /// <summary>Whether the exec is on this host.</summary>
    public bool HasExec(string id) => Execs.Has(id);

    /// <summary>Every container as it is now.</summary>
    internal IReadOnlyList<ContainerSnapshot> Snapshots() => [.. index.All().Select(l => l.Snapshot)];

    /// <summary>Stops the loop of every container's supervisor. The containers keep running.</summary>
    public async ValueTask DisposeAsync()
    {
        if (isClosed)
            return;
        isClosed = true;
        Task[] running;
        lock (guard)
            running = [.. loops.Values];
        var execs = Execs.DisposeAsync().AsTask();
        foreach (var supervisor in index.All())
            supervisor.Close();
        await Task.WhenAll([execs, .. running]);
        await forwarding.DisposeAsync();
    }

    private async Task TakeOverAsync(RecoveredContainer taken, CancellationToken stop)
    {
        await new ContainerRecovery(services).HoldImageAsync(taken.Container, stop);
        var name = taken.Container.Name;
        if (!index.TryReserve(name, taken.Container.Id, out _))
            services.Log.ContainerWarning(taken.Container.Id, $"another container uses its name '{name}'; refer to it by its id");
        var supervisor = Begin(taken.Container, taken.State, files: null);
        forwarding.Resume(taken.Container, supervisor.Snapshot.LogEnded);
        DockerLayerIds.Write(new(services.Root, supervisor.Id), supervisor.Id); // earlier releases wrote none
    }

    private ContainerSupervisor Begin(StoredContainer container, StoredState state, ContainerFiles? files)
    {
        var supervisor = new ContainerSupervisor(
            services, new(TryFind, Forget, NotifyLinkedAsync, forwarding, Execs), container, state, files);
        index.Add(supervisor);
        lock (guard)
            // On the thread pool, because the caller may be a loop with its own synchronisation context.
            loops[supervisor] = Task.Run(supervisor.RunAsync);
        return supervisor;
    }

    private async Task NotifyLinkedAsync(string id)
    {
        foreach (var linked in index.All().Where(s => s.Snapshot.IsRunning && s.Snapshot.Container.Links.Any(l => l.ContainerId == id)))
            await linked.FollowLinksAsync();
    }

    private void Forget(ContainerSupervisor removed)
    {
        index.Remove(removed);
        Execs.Forget(removed.Id);
        lock (guard)
            loops.Remove(removed);
    }
}
