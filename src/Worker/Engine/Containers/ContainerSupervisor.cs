using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Containers.Execs;
using Orchestrator.Worker.Engine.Containers.Files;
using Orchestrator.Worker.Engine.Containers.Forwarding;
using Orchestrator.Worker.Engine.Containers.Health;
using Orchestrator.Worker.Engine.Containers.Payloads;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Engine.Containers.Supervision;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The callbacks through which a container's supervisor reaches the host's other containers.</summary>
/// <param name="Find">Finds another container of this host.</param>
/// <param name="Forget">Called when the container has been removed.</param>
/// <param name="Moved">Called when the container may have got another address on the default network.</param>
internal sealed record HostCallbacks(
    Func<string, ContainerSnapshot?> Find, Action<ContainerSupervisor> Forget, Func<string, Task> Moved, LogForwarding Forwarding,
    ExecService Execs);

/// <summary>
/// Supervises one container, as its only owner: everything that happens to the container passes through its inbox, one message at a time.
/// </summary>
/// <remarks>
/// The inbox does not wait for long operations, such as the grace period of a stop, so that a kill can still get through. The parts in
/// <c>Supervision</c> do their work on the supervisor's loop, and never wait for the inbox.
/// </remarks>
internal sealed partial class ContainerSupervisor
{
    private readonly ContainerServices services;
    private readonly HostCallbacks host;
    private readonly ContainerInbox inbox;
    private readonly RecordedContainer recorded;
    private readonly ClusterAddresses addresses;
    private readonly ContainerConnections connections;
    private readonly PayloadFiles payloadFiles;
    private readonly RunResources run;
    private readonly HealthMonitor health;
    private readonly OomKillRecorder oomKills;
    private readonly ContainerProcesses processes;
    private readonly StdioClients clients;
    private readonly RootAccess roots;

    /// <param name="files">The container's secrets and configs. Null: they come later, because an earlier daemon created the
    /// container.</param>
    internal ContainerSupervisor(
        ContainerServices services, HostCallbacks host, StoredContainer container, StoredState state, ContainerFiles? files)
    {
        this.services = services;
        this.host = host;
        inbox = new ContainerInbox(container.Id, services.Log);
        timer = new InboxTimer(inbox, services.Time);
        recorded = new RecordedContainer(services, inbox, container, state);
        addresses = new ClusterAddresses(services.Cluster, recorded);
        connections = new ContainerConnections(services, recorded, addresses, host.Find);
        payloadFiles = new PayloadFiles(services.MemoryRoot, files);
        var memory = new SharedMemory(services, recorded);
        var launch = new ContainerLauncher(services, recorded, memory, payloadFiles, host.Find);
        run = new RunResources(services, recorded, launch, memory, host.Forwarding);
        health = new HealthMonitor(services, recorded, inbox, launch.ProcessAsync);
        oomKills = new OomKillRecorder(services, recorded, inbox, host.Execs);
        processes = new ContainerProcesses(services, recorded, health, CheckAsync);
        clients = new StdioClients(services, recorded);
        roots = new RootAccess(services, recorded);
    }

    internal ContainerSnapshot Snapshot => recorded.Snapshot;

    internal string Id => recorded.Id;

    /// <summary>Processes the inbox until the container is removed or <see cref="Close"/> is called.</summary>
    internal async Task RunAsync()
    {
        await inbox.RunAsync();
        await health.EndAsync();
        await oomKills.EndAsync();
        await timer.DropAsync();
        await recorded.CloseAsync();
        await run.Settled;
    }

    /// <summary>Ends the loop after the messages that are already in the inbox. The container keeps running.</summary>
    internal void Close() => inbox.Close();

    /// <summary>Gives the container its secrets and configs again. A running container already has its files.</summary>
    internal void RestoreFiles(ContainerFiles files) => payloadFiles.Set(files);

    /// <summary>Completes when the ended run has left all networks. Calls that wait for the exit return before that.</summary>
    internal Task SettledAsync(CancellationToken stop) => inbox.InvokeAsync("settle", () => run.Settled, stop);

    /// <summary>Records that the stop that follows is a client's.</summary>
    internal Task AnnounceClientStopAsync(string? signal, CancellationToken stop) => inbox.InvokeAsync("announce a stop", () =>
    {
        if (signal is not null)
            _ = ParseSignal(signal); // a stop that is refused must leave no mark
        if (recorded.State.Status == ContainerStatus.Running)
            recorded.Keep(recorded.State with { StoppedByClient = true });
        return Task.CompletedTask;
    }, stop);

    /// <summary>A running task outlasts a restart. After an interrupted one, its container's exit ends it.</summary>
    private bool SetRestarting(bool begins)
    {
        var holdsTask = begins && Snapshot is { IsTask: true, State.Status: ContainerStatus.Running };
        if (holdsTask != recorded.State.IsRestartedByClient)
        {
            recorded.Keep(recorded.State with { IsRestartedByClient = holdsTask });
            recorded.WakeHealthWatchers();
        }

        return isRestarting = begins;
    }

    /// <summary>Refuses all later starts.</summary>
    internal Task RetireAsync(CancellationToken stop) => inbox.InvokeAsync("retire", () =>
    {
        if (!recorded.State.IsRetired)
            recorded.Keep(recorded.State with { IsRetired = true });
        return Task.CompletedTask;
    }, stop);

    /// <summary>
    /// Exchanges this new container's writable layer with that of an ended one, so each has a layer at any time. The record comes first,
    /// and a second call after a crash completes the exchange without undoing it.
    /// </summary>
    /// <exception cref="ContainerConflictException">The other container runs.</exception>
    internal Task InheritLayerAsync(ContainerSupervisor former, CancellationToken stop) => inbox.InvokeAsync(
        "inherit a layer", () => former.inbox.InvokeAsync("pass on its layer", () =>
        {
            if (former.Snapshot.IsRunning)
                throw new ContainerConflictException($"container {former.Id} is running");
            using var layer = FileOps.OpenDirectory(former.recorded.Directory.Upper);
            var inode = Inodes.Status(layer).Inode;
            var inherited = recorded.State.Inherited ?? StatePlan.LayerOf(former.recorded.State, inode);
            recorded.Set(recorded.State with { Inherited = inherited });
            if (inherited.Inode == inode)
                Inodes.Exchange(former.recorded.Directory.Upper, recorded.Directory.Upper);
            return Task.CompletedTask;
        }, CancellationToken.None), stop);

    /// <summary>Runs work that may block on the container's directory. The container does not start in the meantime.</summary>
    /// <exception cref="ContainerConflictException">The container is not that of an ended task.</exception>
    internal Task WhileEndedAsync(Action<ContainerDirectory> work, CancellationToken stop) => inbox.InvokeAsync("free space", async () =>
    {
        if (!Snapshot.IsEndedTask)
            throw new ContainerConflictException($"container {Id} is not that of an ended task");
        await run.Settled;
        await Task.Run(() => work(recorded.Directory), CancellationToken.None);
    }, stop);

    internal Task RenameAsync(string name, CancellationToken stop) => inbox.InvokeAsync("rename", () =>
    {
        var before = recorded.Container.Name;
        if (Snapshot.IsTask)
            throw new ContainerConflictException($"container {before} cannot be renamed, because its task finds and stops it by that name");
        recorded.Set(recorded.Container with { Name = name });
        services.Events.Publish(recorded.Container, "rename", ("oldName", "/" + before));
        return Task.CompletedTask;
    }, stop);

    internal Task<StdioAttachment> AttachAsync(CancellationToken stop) => inbox.InvokeAsync("attach", clients.AttachAsync, stop);

    internal Task ResizeAsync(int rows, int columns, CancellationToken stop) =>
        inbox.InvokeAsync("resize", () => clients.ResizeAsync(rows, columns), stop);

    internal Task ConnectAsync(string network, EndpointSettings? settings, CancellationToken stop) =>
        inbox.InvokeAsync("connect", async () =>
        {
            await connections.ConnectAsync(network, settings);
            await host.Moved(Id);
        }, stop);

    internal Task DisconnectAsync(string network, CancellationToken stop) =>
        inbox.InvokeAsync("disconnect", () => connections.DisconnectAsync(network), stop);

    /// <summary>A container that this one is linked to may have got another address.</summary>
    internal Task FollowLinksAsync() => inbox.PostAsync("links", connections.FollowLinksAsync, CancellationToken.None);

    /// <exception cref="ContainerNotFoundException">The container has no such link.</exception>
    internal Task UnlinkAsync(string alias, CancellationToken stop) =>
        inbox.InvokeAsync("unlink", () => connections.UnlinkAsync(alias), stop);

    /// <summary>Kills the container for the node's memory. As after a kill by the kernel, its restart policy applies.</summary>
    internal Task EvictAsync() => inbox.PostAsync("evict", async () =>
    {
        if (recorded.State.Status != ContainerStatus.Running)
            return;
        services.Events.Publish(recorded.Container, "oom");
        await processes.SignalAsync(Signals.Kill); // first, because a node that thrashes writes slowly
        if (recorded.State.Status == ContainerStatus.Running)
            recorded.Keep(recorded.State with { OomKilled = true, KilledForNode = true });
    }, CancellationToken.None);

    internal Task PauseAsync(CancellationToken stop) => inbox.InvokeAsync("pause", () => processes.PauseAsync(cause: null), stop);

    internal Task UnpauseAsync(CancellationToken stop) => inbox.InvokeAsync("unpause", processes.UnpauseAsync, stop);

    internal Task PauseAsync(PauseCause cause, CancellationToken stop) => inbox.InvokeAsync("pause", () => processes.PauseAsync(cause), stop);

    internal Task ResumeAsync(PauseCause cause, CancellationToken stop) => inbox.InvokeAsync("resume", () => processes.ResumeAsync(cause), stop);

    internal Task ThawAsync(Func<Task> watch, CancellationToken stop) => inbox.InvokeAsync("thaw", () => processes.ThawAsync(watch), stop);

    /// <summary>Changes the limits, also for later starts. Returns a warning for each limit that this host cannot enforce.</summary>
    internal Task<IReadOnlyList<string>> UpdateAsync(ContainerUpdateRequest request, CancellationToken stop) =>
        inbox.InvokeAsync("update", () => processes.UpdateAsync(request), stop);

    /// <summary>Passes the container's root to <paramref name="work"/>, which runs on a pool thread and may block.</summary>
    /// <param name="write">Whether the work writes. A stopped container then processes nothing else until the work is done, because its
    /// layer must not be mounted for writing twice.</param>
    internal async Task<T> WithRootAsync<T>(bool write, Func<SafeFileHandle, T> work, CancellationToken stop)
    {
        if (write)
            RootAccess.RefuseRemapped(recorded.Container);
        var (opened, early) = await inbox.InvokeAsync("files", async Task<(OpenedRoot?, T?)> () =>
        {
            var root = await roots.OpenAsync(write);
            if (!write || recorded.State.Pid > 0)
                return (root, default);
            await using (root)
                return (null, await Task.Run(() => work(root.Root), stop));
        }, stop);
        if (opened is null)
            return early!;
        await using (opened)
            return await Task.Run(() => work(opened.Root), stop);
    }

    private void ReleaseAddressesUnlessNeeded()
    {
        if (recorded.State.Status is not (ContainerStatus.Running or ContainerStatus.Restarting))
            addresses.Release();
    }

    private ContainerWaitReply ExitReply() => new()
    {
        StatusCode = recorded.State.ExitCode,
        Error = !recorded.State.ExitUnknown ? null : new ContainerWaitError { Message = recorded.State.Error },
    };
}
