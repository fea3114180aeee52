using Orchestrator.Runtime;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Forwarding;
using Orchestrator.Worker.Engine.Containers.Logs.Archive;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>A run that has begun.</summary>
internal sealed record StartedRun(StartedContainer Process, IReadOnlyList<StoredEndpoint> Endpoints, IReadOnlyList<StoredPort> Ports);

/// <summary>
/// The resources that a run of the container holds on this host, from its start to its end: networks, volumes, shared memory, and its entry
/// in the runtime.
/// </summary>
internal sealed class RunResources(
    ContainerServices services, RecordedContainer recorded, ContainerLauncher launch, SharedMemory memory, LogForwarding forwarding)
{
    private readonly ContainerVolumes volumes = new(services.Volumes, services.Log)
    {
        Folders = services.Folders, SharedFolders = services.SharedFolders,
    };
    private Task detaching = Task.CompletedTask;
    private bool leftovers; // the runtime or a network still has something of a run that ended

    /// <summary>Completes when the ended run has left all networks.</summary>
    internal Task Settled => detaching;

    /// <summary>
    /// Prepares the layers and the network at the same time, then calls the runtime. After a failure nothing of the run is left.
    /// </summary>
    /// <param name="addresses">Those of the container on the cluster's networks.</param>
    /// <param name="record">Records the run. When it fails, so does the start.</param>
    internal async Task StartAsync(ClusterAddresses addresses, Action<StartedRun> record)
    {
        await detaching; // the last run's sandbox has the same id
        Sandbox? sandbox = null;
        MountedVolumes? mounted = null;
        var runs = false;
        TaskCompletionSource? launched = null;
        try
        {
            if (leftovers)
                await RemoveLeftoversAsync();
            var layersReady = services.Images.AcquireLayersAsync(recorded.Container.ImageId, recorded.Id, CancellationToken.None).AsTask();
            var attached = AttachAsync(addresses);
            await Task.WhenAll(layersReady, attached).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (attached.IsCompletedSuccessfully)
                sandbox = await attached;
            var layers = await layersReady;
            await attached;
            forwarding.Begin(recorded.Container, recorded.BeginLog());
            mounted = await volumes.MountAsync(recorded.Container, layers.LowerDirs);
            launched = recorded.BeginLaunch();
            StartedContainer started;
            try
            {
                started = await launch.StartAsync(layers, sandbox, mounted);
                runs = true;
            }
            finally
            {
                mounted.Unpin();
            }

            record(new StartedRun(
                started,
                await ContainerNetworks.DescribeAsync(services.Networks, sandbox),
                [.. (sandbox?.Ports.AddRange(sandbox.PluginPorts) ?? [])
                    .Select(p => new StoredPort(
                        p.Protocol == PortProtocol.Udp ? "udp" : "tcp", p.HostIp?.ToString(), p.HostPort, p.ContainerPort)
                    {
                        Wildcard = p.Wildcard?.ToString(),
                    })]));
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            if (runs)
                await ForgetAsync();
            if (sandbox is not null)
                await UndoAttachAsync();
            memory.Release();
            if (mounted is not null)
                await volumes.UnmountAsync(recorded.Container);
            recorded.EndLog();
            throw;
        }
        finally
        {
            launched?.SetResult();
        }
    }

    /// <summary>
    /// Releases what the ended run held. Leaving the networks takes longer and continues in the background, until <see cref="Settled"/>
    /// completes.
    /// </summary>
    internal async Task EndAsync()
    {
        await ForgetAsync();
        memory.Release();
        recorded.EndLog();
        detaching = DetachAsync();
    }

    /// <summary>Deletes the ended run from the runtime. If that fails, the next start, the removal or the next daemon does it.</summary>
    internal async Task ForgetAsync()
    {
        try
        {
            await services.Runtime.DeleteAsync(recorded.Id, CancellationToken.None);
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            leftovers = true;
            services.Log.ContainerWorkFailed(e, recorded.Id, "deleting its ended run");
        }
    }

    /// <summary>Gives up everything that the container holds on this host, and deletes its files.</summary>
    internal async Task RemoveAsync()
    {
        await detaching;
        await services.Runtime.DeleteAsync(recorded.Id, CancellationToken.None);
        await services.Networks.DetachAsync(recorded.Id, CancellationToken.None);
        await services.Images.ReleaseAsync(recorded.Id, CancellationToken.None);
        await volumes.ReleaseAsync(recorded.Container, recorded.State.RemoveVolumes || recorded.Container.HostConfig.AutoRemove);
        await forwarding.EndAsync(recorded.Id);
        if (TaskLog.Create(recorded.Directory, recorded.Container, recorded.State) is { } log)
            services.LogArchive?.Add(log, services.Time.GetUtcNow());
        recorded.Directory.Delete();
    }

    private async Task<Sandbox?> AttachAsync(ClusterAddresses addresses)
    {
        var problems = new List<Problem>();
        var (container, host) = (recorded.Container, recorded.Container.HostConfig);
        var asked = ContainerNetworks.Requested(host, container.Networking, container.LeftMode);
        var known = await ContainerNetworks.FindAsync(services, container.Config, asked, recorded.State.Attached, CancellationToken.None);
        if (services.Facts.Defaults.HostAddress is { } address)
            known = [.. known.Select(n => n with { Bridge = n.Bridge with { HostAddress = n.Bridge.HostAddress ?? address } })];
        var plan = ContainerNetworkPlan.Build(container, known, problems);
        if (problems.Count > 0)
            throw new InvalidContainerException(problems);
        if (plan.HostNetwork || plan.Joins is not null)
            return null;
        return await services.Networks.AttachAsync(
            new SandboxRequest
            {
                Id = container.Id,
                Hostname = SpecPlan.Hostname(container.Id, container.Config, host, services.Facts),
                Name = container.Name,
                OwnerPath = services.UserPath(container.Remap),
                Endpoints = await addresses.FillAsync(plan.Endpoints),
                HostPorts = ContainerNetworkPlan.PreferPreviousPorts(plan.Ports, recorded.State.Ports),
                IsTask = ContainerNetworks.IsTask(container.Config),
                Stack = container.Config.Labels.GetValueOrDefault(StackSpec.NamespaceLabel),
                Service = container.Config.Labels.GetValueOrDefault(TaskLabels.ServiceId),
                IsPreview = TaskLabels.IsPreview(container),
                OwnNames = OwnName.FromLabels(container.Config.Labels),
                LinkTargets = launch.LinkTargets,
                DnsServers = [.. host.Dns],
                DnsSearch = [.. host.DnsSearch],
                DnsOptions = [.. host.DnsOptions],
            },
            CancellationToken.None);
    }

    private async Task UndoAttachAsync()
    {
        try
        {
            await services.Networks.DetachAsync(recorded.Id, CancellationToken.None);
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            leftovers = true;
            services.Log.ContainerWorkFailed(e, recorded.Id, "removing its network after a failed start");
        }
    }

    /// <summary>Removes what is left of an ended run, because the next run has the same id in the runtime and on the networks.</summary>
    private async Task RemoveLeftoversAsync()
    {
        await services.Runtime.DeleteAsync(recorded.Id, CancellationToken.None);
        await services.Networks.DetachAsync(recorded.Id, CancellationToken.None);
        leftovers = false;
    }

    private async Task DetachAsync()
    {
        var left = recorded.State.Endpoints;
        try
        {
            await services.Networks.DetachAsync(recorded.Id, CancellationToken.None);
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            // This task must not fail, because every later start and removal waits for it.
            leftovers = true;
            services.Log.ContainerWorkFailed(e, recorded.Id, "leaving its networks");
        }

        services.Events.PublishNetworks(recorded.Id, "disconnect", left);
        await volumes.UnmountAsync(recorded.Container);
    }
}
