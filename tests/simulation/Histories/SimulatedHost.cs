using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.ProjectFiles;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>A node with the real stores on a folder. In each turn, each of its volumes and tasks takes one step.</summary>
internal sealed class SimulatedHost(SimulatedCluster cluster, NodeId id)
{
    private FolderVolumes? folders;

    internal NodeId Id => id;

    /// <summary>The folder that stands for the host's <c>/</c>.</summary>
    internal string Top { get; } = $"{cluster.HostPaths}/{id}";

    internal bool IsOn { get; private set; } = true;

    /// <summary>Counts the writes and the starts of containers. Only these make another search for writes worth its time.</summary>
    internal int Events { get; set; }

    internal Dictionary<TaskId, SimulatedContainer> Containers { get; } = [];

    internal VolumeStore Store => field ??= new(new()
    {
        Root = Directory.CreateDirectory($"{cluster.Root}/{id}").FullName, Time = cluster.Leader, Log = NullLogger<VolumeStore>.Instance,
    });

    /// <summary>It has the machine's clock, because it compares that with the times of files.</summary>
    internal FolderVolumes Folders => folders ??=
        new(Store, cluster.Images, () => Containers.Values.Select(one => one.Snapshot), TimeProvider.System, NullLogger.Instance);

    private ClusterState State => cluster.Leader.State;

    private DateTimeOffset Now => cluster.Leader.Now;

    internal async Task<PathReport> InspectAsync(PathQuery query, CancellationToken stop)
    {
        var report = await new PathInspector(Folders, Store, cluster.Root)
            .InspectAsync(query with { Paths = [.. query.Paths.Select(path => Top + path)] }, stop);
        return report with
        {
            Paths = [.. report.Paths.Select(status => status with { Path = status.Path[Top.Length..] })],
            Vanished = [.. report.Vanished.Select(path => path[Top.Length..])],
        };
    }

    internal void RestartDaemon()
    {
        folders = null;
        Store.Guards.Clear();
    }

    internal void PowerOff()
    {
        IsOn = false;
        foreach (var container in Containers.Values)
            container.Dispose();
        cluster.Leader.Apply(new SetNodeState(id, NodeState.Down, "silent", Now) { At = Now });
    }

    internal void PowerOn()
    {
        IsOn = true;
        RestartDaemon();
        cluster.Leader.Apply(new RegisterNode(id, State.Nodes[id].Description!, "") { At = Now });
    }

    internal async Task StepAsync()
    {
        List<NodeVolumeReport> volumes = [];
        foreach (var record in State.Volumes.Values)
        {
            var volume = (SimulatedVolume)Store.Guards.GetOrAdd(record.Name, new SimulatedVolume(cluster, this, record));
            if (await volume.StepAsync(record) is { } report)
                volumes.Add(new(id, cluster.VolumeFault(report)));
        }

        List<NodeReport> tasks = [];
        var open = State.Tasks.OnNode(id).Where(task => task.Status.State is >= TaskState.Assigned and <= TaskState.Running).ToList();
        foreach (var gone in Containers.Keys.Except(open.Select(task => task.Id)).ToList())
            Remove(gone);
        foreach (var task in open.OrderBy(task => task.ServiceName, StringComparer.Ordinal))
        {
            if (await AdvanceAsync(task) is not { } status)
                continue;
            tasks.Add(new(id, [new() { TaskId = task.Id, Status = WithContainer(task, status) }]));
            if (status.State.IsTerminal())
                Remove(task.Id);
        }

        if (volumes.Count > 0)
            cluster.Leader.Apply(new ReportVolumes(volumes) { At = Now });
        if (tasks.Count > 0)
            cluster.Leader.Apply(new ReportTasks(tasks) { At = Now });
    }

    /// <summary>The primaries of the container's shared folders see its writes too.</summary>
    internal void RecordEvent(SimulatedContainer container)
    {
        Events++;
        foreach (var server in container.Mounts.Where(mount => mount.IsSharedFolder).Select(FindServer).OfType<SimulatedHost>())
            server.Events++;
    }

    /// <summary>A client goes on with the files of a new primary, and its container is not restarted.</summary>
    internal void ReconnectSharedFolders()
    {
        foreach (var container in Containers.Values.Where(container => container.IsRunning))
        {
            foreach (var mount in container.Mounts.Where(mount => mount.IsSharedFolder))
            {
                Assert.Contains(id, State.Volumes[mount.Source!].Share?.Clients ?? []);
                if (FindServer(mount) is { } server)
                    container.Bind(mount, Path.Join(server.Store.MountpointOf(mount.Source!), mount.VolumeOptions!.Subpath));
            }
        }
    }

    /// <summary>Null while no node serves the shared folder to this one.</summary>
    private SimulatedHost? FindServer(Mount mount) =>
        State.Volumes.GetValueOrDefault(mount.Source!) is { IsActive: true, Reset: null, Move: null or { IsFinal: false } } volume
        && volume.Share?.Clients.Contains(id) == true
            ? cluster.Hosts.Find(host => host.IsOn && host.Id == volume.Primary)
            : null;

    /// <summary>The managers read the log only of a task that has had a container.</summary>
    private static ServiceTaskStatus WithContainer(ServiceTask task, ServiceTaskStatus status) =>
        status.State is >= TaskState.Starting and not TaskState.Rejected
            ? status with { ContainerStatus = (status.ContainerStatus ?? new()) with { ContainerId = task.Id.Value } }
            : status;

    private void Remove(TaskId task)
    {
        if (!Containers.Remove(task, out var container))
            return;
        if (container.Site?.Stop() == true)
            Events++;
        container.Dispose();
    }

    private async Task<ServiceTaskStatus?> AdvanceAsync(ServiceTask task)
    {
        if (task.DesiredState > TaskState.Running)
            return cluster.StopsHang ? null : Status(TaskState.Shutdown);
        if (task.DesiredState == TaskState.Running && cluster.TaskFault(task) is { } fault)
            return (fault.State, fault.Err) == (task.Status.State, task.Status.Err) ? null : fault with { Timestamp = Now };
        if (!Containers.TryGetValue(task.Id, out var container))
            return await PrepareAsync(task);
        if (task.Status.State == TaskState.Ready)
            return task.DesiredState == TaskState.Running && container.Mounts.All(IsInPlace) ? await StartAsync(task, container) : null;
        var program = container.RunActs();
        if (program != task.Spec.ContainerSpec!.Args[^1])
            Events++;
        if (!container.IsRunning || program is "false" or "exit 1")
            return Status(TaskState.Failed, "task: non-zero exit (1)") with { Cause = "TaskExited", ContainerStatus = new() { ExitCode = 1 } };
        return program == "exit 0" ? Status(TaskState.Complete) : null;
    }

    private async Task<ServiceTaskStatus> PrepareAsync(ServiceTask task)
    {
        var request = TaskContainerPlan.Build(new() { Task = task }, id.Value);
        if (!cluster.Registry.TryPull(id, request.Image!))
            return Status(TaskState.Rejected, $"No such image: {request.Image}");
        var namesImageVolumes = StoredMounts.HasUnreadImage(State, State.Services[task.ServiceId].Spec);
        var implied = AnonymousVolumes.ListForTask(task, "app", SimulatedRegistry.ListVolumes(request.Image!))
            .Select(mount => namesImageVolumes ? mount : mount with { Source = null });
        var mounts = request.HostConfig!.Mounts.Concat(implied).Select(mount => mount switch
        {
            { Type: "bind" } => mount with { Source = Directory.CreateDirectory(Top + mount.Source).FullName },
            { Source: null or "" } => mount with { Source = VolumeStore.GenerateName() },
            _ => mount,
        });
        var resolved = await FileMounts.ResolveAsync(cluster.Images, [.. mounts], request, CancellationToken.None);
        Containers[task.Id] = new(task, request with { HostConfig = request.HostConfig with { Mounts = resolved.Mounts } });
        return Status(TaskState.Ready);
    }

    private bool IsInPlace(Mount mount) => mount.IsSharedFolder
        ? FindServer(mount) is not null
        : State.Volumes.GetValueOrDefault(mount.Source!) is not { Move: { } move } || (!move.IsFinal && move.Target != id);

    /// <summary>The only program with a health check is the broken one.</summary>
    private async Task<ServiceTaskStatus> StartAsync(ServiceTask task, SimulatedContainer container)
    {
        try
        {
            foreach (var mount in container.Mounts)
                container.Bind(mount, mount.Type == "volume" ? await MountAsync(container, mount) : mount.Source!);
        }
        catch (Exception failure) when (failure is IOException or VolumeException)
        {
            return Status(TaskState.Failed, failure.Message);
        }

        RecordEvent(container);
        container.IsRunning = true;
        var status = Status(task.Spec.ContainerSpec!.Healthcheck is null ? TaskState.Running : TaskState.Starting);
        return container.Service == "db" ? status with { Listens = ["5432/tcp"] } : status;
    }

    private async Task<string> MountAsync(SimulatedContainer container, Mount mount)
    {
        var (name, options) = (mount.Source!, mount.VolumeOptions ?? new());
        var store = mount.IsSharedFolder ? FindServer(mount)!.Store : Store;
        if (store.Find(name) is null)
            await store.CreateAsync(new() { Name = name, Labels = options.Labels }, CancellationToken.None);
        var stored = new StoredMount
        {
            Type = mount.Type, Name = name, Source = store.MountpointOf(name), Destination = mount.Target, ReadOnly = mount.ReadOnly,
            Subpath = options.Subpath is [_, ..] subpath ? subpath : null,
            Labels = options.Labels.ToDictionary(one => one.Key, one => one.Key == PathMounts.SourceLabel ? Top + one.Value : one.Value),
        };
        if (!mount.IsSharedFolder)
            return Path.Join(await Folders.PrepareAsync(container.Labels, stored, () => new()) ?? stored.Source, stored.Subpath);
        await Folders.PrepareSharedAsync(stored.Source, container.Labels, stored, () => new());
        return Path.Join(stored.Source, stored.Subpath);
    }

    private ServiceTaskStatus Status(TaskState state, string? error = null) => new() { State = state, Timestamp = Now, Err = error };
}
