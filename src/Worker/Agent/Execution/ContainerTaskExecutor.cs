using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Disks;
using Orchestrator.Worker.Agent.Volumes.Csi;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Health;
using Orchestrator.Worker.Engine.Containers.Payloads;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Host;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Volumes.Csi;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Runs tasks as containers of this host. It finds a task's container by its name, which includes the task's ID.</summary>
internal sealed class ContainerTaskExecutor(
    ContainerHost containers, INetworks networks, TaskImages images, EndpointEpoch epoch, ILogger log) : ITaskExecutor
{
    private const int CannotStart = 126;

    /// <summary>The ports on which each service's last task on this host listened.</summary>
    private readonly ConcurrentDictionary<ServiceId, ImmutableHashSet<ContainerPort>> listened = new();

    private readonly TaskCompletionSource payloadsKnown = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly OverlayConverter overlay = new();
    private ConvertedEndpoints endpoints = ConvertedEndpoints.Empty;
    private volatile NodePayloads payloads = NodePayloads.None;

    internal required string NodeHostname { get; init; }
    internal CsiMounts? ClusterVolumes { get; init; }

    /// <summary>Returns the reason if the node has killed the container, so that the exit is not blamed on its program.</summary>
    internal Func<StoredContainer, string?>? DescribeKill { get; init; }
    internal DiskQuotaExchange? DiskQuotas { get; init; }

    /// <summary>Lets a task be created and started on a full disk.</summary>
    internal RecordReserve? Reserve { get; init; }

    /// <summary>Gives a network the settings of this host's configuration-only network.</summary>
    internal Func<Shared.Model.Network, HostNetwork> Configure { get; init; } = NetworkTables.From;

    private RequiredNetworks Required => LazyInitializer.EnsureInitialized(ref field, () => new(networks, Configure, log));

    public void UsePayloads(NodePayloads now)
    {
        var before = payloads;
        payloads = now;
        payloadsKnown.TrySetResult();
        if (before.Logins != now.Logins)
            images.RecheckCredentials();
    }

    public async Task RestoreFilesAsync(TaskAssignment task, CancellationToken stop)
    {
        if (TaskFilesPlan.Needs(task) && containers.TryFind(TaskContainerPlan.NameOf(task.Task)) is { } found)
            containers.RestoreFiles(found.Id, await FilesAsync(task, stop));
    }

    public Task ApplyOverlayAsync(OverlayTable table, CancellationToken stop) => networks.ApplyTunnelsAsync(overlay.Convert(table), stop);

    public Task ApplyAccessAsync(AccessTable table, CancellationToken stop) => networks.ApplyAccessAsync(table, stop);

    public Task ResetConnectionsAsync(IReadOnlyList<RemoteEndpoint> lost, CancellationToken stop) => networks.ResetConnectionsAsync(
        [.. lost.Select(one => new TunnelEndpoint(one.NetworkId.Value, IPAddress.Parse(one.Address), IPAddress.Parse(one.Peer)))], stop);

    public Task EnsureNetworksAsync(IReadOnlyList<Shared.Model.Network> all, CancellationToken stop) => Required.EnsureAsync(all, stop);

    public Task PruneNetworksAsync(CancellationToken stop) => Required.PruneAsync(stop);

    public async Task ApplyEndpointsAsync(EndpointTable table, CancellationToken stop)
    {
        var converted = endpoints = endpoints.After(table);
        foreach (var odd in converted.Unreadable)
        {
            log.AddressUnreadable(odd);
            log.Failures()?.Fail("addresses", $"the managers' list of ports and names has the invalid address '{odd}'");
        }

        await networks.ApplyServicesAsync(converted.ToServiceTable(epoch.Value), stop);
    }

    /// <remarks>The service's registry credentials are not stored on disk, so a download waits until the manager has sent them.</remarks>
    public async Task FetchImageAsync(TaskAssignment task, Func<ImageWait?, ValueTask> report, CancellationToken stop)
    {
        Claim(task);
        try
        {
            if (containers.TryFind(TaskContainerPlan.NameOf(task.Task)) is not null || images.Has(task.Task))
                return;
            await payloadsKnown.Task.WaitAsync(stop);
            await images.FetchAsync(task.Task, () => payloads.LoginOf(task.Task), report, stop);
        }
        catch (ImageException e)
        {
            throw new TaskFailedException(e.Message, e); // an invalid name
        }
    }

    /// <summary>Keeps prunes from the task's image and volumes, until <see cref="EndClaim"/>.</summary>
    private void Claim(TaskAssignment task)
    {
        var request = TaskContainerPlan.Build(task, NodeHostname);
        var volumes = request.HostConfig!.Mounts.Where(mount => mount.Type == "volume").Select(mount => mount.Source).OfType<string>();
        containers.Claims.Add(task.Task.Id, request.Image ?? "", [.. volumes]);
    }

    public void EndClaim(TaskAssignment task) => containers.Claims.Remove(task.Task.Id);

    public void UseAssignment(TaskAssignment task)
    {
        var aliases = task.Task.SlotHostname is { } hostname ? [hostname, .. task.ContainerNames] : task.ContainerNames;
        containers.Replicas.Aliases.Set(TaskContainerPlan.NameOf(task.Task), aliases);
        if (task.HoldsVolumes)
            containers.Claims.KeepContainer(task.Task.Id);
        else
            containers.Claims.ReleaseContainer(task.Task.Id);
    }

    public Task PrepareAsync(TaskAssignment task, CancellationToken stop) =>
        containers.TryFind(TaskContainerPlan.NameOf(task.Task)) is null ? CreateAsync(task, RequestOf(task), stop) : Task.CompletedTask;

    private ContainerCreateRequest RequestOf(TaskAssignment task) =>
        ClusterMountPlan.Resolve(TaskContainerPlan.Build(task, NodeHostname), task.Task, ClusterVolumes?.All);

    private async Task<ContainerCreateRequest> WithImageVolumesAsync(
        TaskAssignment task, ContainerCreateRequest request, CancellationToken stop)
    {
        if (!task.NamesImageVolumes || !task.ServiceLabels.TryGetValue(StackSpec.NamespaceLabel, out var stack))
            return request;
        var named = AnonymousVolumes.ListForTask(task.Task, stack, await containers.Content.ListImageVolumesAsync(request.Image!, stop));
        return request with { HostConfig = request.HostConfig! with { Mounts = [.. request.HostConfig.Mounts, .. named] } };
    }

    private async Task CreateAsync(TaskAssignment task, ContainerCreateRequest request, CancellationToken stop)
    {
        var name = TaskContainerPlan.NameOf(task.Task);
        var files = await FilesAsync(task, stop);
        try
        {
            using var loan = Reserve?.Lend();
            await Required.CreateMissingAsync(task.Task, stop);
            await containers.CreateAsync(await WithImageVolumesAsync(task, request, stop), name, files, stop);

            // The slot's old task is stopped on the report that this one is prepared.
            if (task.Task.Handover is not null && await containers.Content.FindStartProblemAsync(name, stop) is { } problem)
                throw new TaskFailedException(problem) { Cause = ProblemTypes.TaskProgramMissing };
        }
        catch (Exception e) when (e is ImageException or InvalidContainerException or ContainerConflictException or NetworkException
            or IOException or UnauthorizedAccessException)
        {
            throw new TaskFailedException(e.Message, e);
        }
    }

    public async Task<TaskStart> StartAsync(TaskAssignment task, CancellationToken stop)
    {
        var found = containers.TryFind(TaskContainerPlan.NameOf(task.Task))
            ?? throw new TaskFailedException("starting container failed: its container was removed");
        var earlier = found.State.Status != ContainerStatus.Created;
        if (!earlier && JoinedServices.List(task.Task.Spec).Any())
        {
            var joining = JoinedContainers.Join(RequestOf(task), task.Task.Spec, containers.Snapshots());
            await RemoveAsync(found.Id, stop);
            await CreateAsync(task, joining, stop);
            found = containers.TryFind(found.Container.Name) ?? found;
        }

        string? cleanStart = null;
        if (!earlier)
        {
            if (DiskQuotas?.FindRefusal(found.Container) is { } refusal)
                throw new TaskFailedException(refusal);
            await RestoreFilesAsync(task, stop);
            using var loan = Reserve?.Lend();
            cleanStart = await ReplicaFiles.InheritAsync(containers, task, found, stop);
            try
            {
                await containers.StartAsync(found.Id, stop);
            }
            catch (Exception e) when (e is ContainerStartException or ContainerNotFoundException or ContainerConflictException)
            {
                throw new TaskFailedException($"starting container failed: {e.Message}", e)
                {
                    Cause = e is ContainerStartException { ExitCode: 127 } ? ProblemTypes.TaskProgramMissing : null,
                    Container = new TaskContainerStatus
                    {
                        ContainerId = found.Id, ExitCode = e is ContainerStartException start ? start.ExitCode : 128,
                    },
                };
            }
        }

        var now = containers.TryFind(found.Id) ?? found;
        return new TaskStart(ContainerReports.Status(now)!, earlier, now.State.StartedAt ?? default)
        {
            ChosenPorts = HostPortPlan.Chosen(task.Task.HostPorts, now.State.Ports),
            HasKeptFiles = now.State.Inherited is not null,
            CleanStart = cleanStart,
        };
    }

    public async Task<ExecResult?> RunHookAsync(TaskAssignment task, LifecycleHook hook, CancellationToken stop)
    {
        var name = TaskContainerPlan.NameOf(task.Task);
        var program = new ExecCreateRequest
        {
            Cmd = hook.Command, User = hook.User, Privileged = hook.Privileged, WorkingDir = hook.Dir, Env = hook.Env,
        };
        try
        {
            return await containers.Execs.RunAsync(name, program, stop);
        }
        catch (Exception e) when (e is ContainerNotFoundException or ContainerConflictException)
        {
            return containers.TryFind(name) is { IsRunning: true } ? new ExecResult(CannotStart, e.Message) : null; // somebody paused it
        }
    }

    public async Task<TaskExit> WaitAsync(TaskAssignment task, CancellationToken stop)
    {
        var name = TaskContainerPlan.NameOf(task.Task);
        try
        {
            var running = containers.TryFind(name) ?? throw new ContainerNotFoundException(name);
            var id = running.Id;
            await JoinedContainers.WaitAsync(containers, running, stop);

            // Report the end only after the container has released its address: the manager assigns the address to the next task at once.
            await containers.SettledAsync(id, stop);
            var ended = containers.TryFind(id) ?? throw new ContainerNotFoundException(id);
            if (ended.AwaitsStart || ended.IsRunning)
                return new TaskExit { Container = ContainerReports.Status(ended)!, IsTemporary = true };
            await containers.Replicas.RetireAsync(ended, stop);
            return new TaskExit
            {
                Container = ContainerReports.Status(ended)!,
                OutOfMemory = ended.State.EndedByOomKill,
                KilledForNode = ended.State is { EndedByOomKill: true, KilledForNode: true },
                OomKills = ended.OwnOomKills,
                Unknown = ended.State.ExitUnknown
                    ? ended.State.Error
                    : DescribeKill?.Invoke(ended.Container) ?? TaskContainerPlan.FindInterruption(task, ended.State),
            };
        }
        catch (ContainerNotFoundException)
        {
            await RetireAsync(task, stop); // it may only have lost its name
            return new TaskExit
            {
                Container = task.Task.Status.ContainerStatus ?? new TaskContainerStatus(),
                Unknown = "its container was removed",
            };
        }
    }

    public Task RetireAsync(TaskAssignment task, CancellationToken stop) =>
        SurplusContainers.RetireAsync(containers, task.Task, log, stop);

    public async Task WaitForStartAsync(TaskAssignment task, CancellationToken stop)
    {
        while (containers.TryFind(TaskContainerPlan.NameOf(task.Task)) is { AwaitsStart: true } stopped)
            await stopped.HealthChanged.WaitAsync(stop);
    }

    public async IAsyncEnumerable<TaskHealth> WatchHealthAsync(TaskAssignment task, [EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var container in containers.WatchHealthAsync(TaskContainerPlan.NameOf(task.Task), stop))
            yield return ContainerReports.Health(container.State) with { OomKills = container.OwnOomKills, IsPaused = container.IsPaused };
    }

    public async Task<ProbeResult?> ProbeAsync(TaskAssignment task, HealthConfig check, CancellationToken stop)
    {
        if (containers.TryFind(TaskContainerPlan.NameOf(task.Task)) is not { IsRunning: true } found)
            return null;
        if (found.State.Paused)
            return new("the container is paused");
        if (HealthCheck.From(found.Container.Config with { Healthcheck = check }) is not { } asked)
            return new("the readiness check has no command");
        try
        {
            return new(HealthPlan.FailureOutput(await containers.Execs.ProbeAsync(found.Id, asked, stop), "the readiness check"));
        }
        catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
        {
            return new(e.Message); // a check that cannot run has failed: the container may have removed its own user
        }
    }

    public Task<MetricOutput> RunMetricAsync(TaskAssignment task, IReadOnlyList<string> command, CancellationToken stop) =>
        MetricCommand.RunAsync(containers, TaskContainerPlan.NameOf(task.Task), command, stop);

    public async Task<ImmutableHashSet<ContainerPort>?> ReadListeningPortsAsync(TaskAssignment task, CancellationToken stop) =>
        containers.TryFind(TaskContainerPlan.NameOf(task.Task)) is { IsRunning: true } found
            ? await networks.ListListeningPortsAsync(found.Id, stop)
            : null;

    public async Task<ImmutableHashSet<ContainerPort>> ReadLocalOnlyPortsAsync(TaskAssignment task, CancellationToken stop) =>
        containers.TryFind(TaskContainerPlan.NameOf(task.Task)) is { IsRunning: true } found
            ? await networks.ListLocalOnlyPortsAsync(found.Id, stop)
            : [];

    public Task<TimeSpan> ReadCpuTimeAsync(TaskAssignment task, CancellationToken stop) =>
        containers.Usage.ReadCpuTimeAsync(TaskContainerPlan.NameOf(task.Task), stop);

    public async Task<ImmutableHashSet<ContainerPort>> ReadSiblingPortsAsync(TaskAssignment task, CancellationToken stop)
    {
        var oldest = OfService(task).Where(c => c.IsRunning && c.Container.Name != TaskContainerPlan.NameOf(task.Task))
            .MinBy(c => c.State.StartedAt);
        return oldest is not null
            ? await networks.ListListeningPortsAsync(oldest.Id, stop)
            : listened.GetValueOrDefault(task.Task.ServiceId, []);
    }

    private IEnumerable<ContainerSnapshot> OfService(TaskAssignment task) =>
        containers.Snapshots().Where(c => c.Container.Config.Labels.GetValueOrDefault(TaskLabels.ServiceId) == task.Task.ServiceId.Value);

    public async Task<ClientActivity> ReadClientsAsync(TaskAssignment task, CancellationToken stop) =>
        containers.TryFind(TaskContainerPlan.NameOf(task.Task)) is { IsRunning: true } found
            ? await networks.ReadClientsAsync(found.Id, stop)
            : ClientActivity.None;

    public async Task<TaskContainerStatus?> StopAsync(TaskAssignment task, TimeSpan grace, CancellationToken stop)
    {
        var name = TaskContainerPlan.NameOf(task.Task);
        if (containers.TryFind(name) is not { } found)
            return null;
        if (task.Task.NetworksAttachments.Count + task.Task.HostPorts.Count > 0
            && await ReadListeningPortsAsync(task, stop) is { IsEmpty: false } ports)
            listened[task.Task.ServiceId] = ports;
        try
        {
            await containers.Replicas.RetireAsync(found, stop);
            await containers.StopAsync(found.Id, grace, null, stop);
            await containers.SettledAsync(found.Id, stop);
        }
        catch (ContainerNotFoundException)
        {
            return null;
        }

        return ContainerReports.Status(containers.TryFind(found.Id));
    }

    public async Task RemoveAsync(TaskAssignment task, CancellationToken stop)
    {
        if (containers.TryFind(TaskContainerPlan.NameOf(task.Task)) is { } found)
            await RemoveAsync(found.Id, stop);
        containers.Claims.ReleaseContainer(task.Task.Id);
        containers.Replicas.Aliases.Set(TaskContainerPlan.NameOf(task.Task), []);
        if (!OfService(task).Any())
            listened.TryRemove(task.Task.ServiceId, out _);
    }

    public async Task RemoveStraysAsync(IReadOnlySet<TaskId> known, CancellationToken stop)
    {
        // A container whose image was committed from a task has that task's labels too.
        var strays = containers.Snapshots().Where(c => TaskLabels.IsTask(c.Container))
            .Where(c => c.Container.Config.Labels.TryGetValue(TaskLabels.TaskId, out var id) && !known.Contains(new TaskId(id)));
        await Task.WhenAll(strays.Select(s => RemoveAsync(s.Id, stop))); // a container that cannot be removed does not stop the others
    }

    /// <summary>After a daemon's start, waits for the manager: secrets and configs are not stored on disk.</summary>
    private async Task<ContainerFiles> FilesAsync(TaskAssignment task, CancellationToken stop)
    {
        if (!TaskFilesPlan.Needs(task))
            return ContainerFiles.None;
        await payloadsKnown.Task.WaitAsync(stop);
        return TaskFilesPlan.Build(task, payloads, NodeHostname);
    }

    private async Task RemoveAsync(string id, CancellationToken stop)
    {
        try
        {
            await containers.RemoveAsync(id, new() { Force = true, Volumes = true }, stop);
        }
        catch (ContainerNotFoundException)
        {
            // It is already gone.
        }
    }
}
