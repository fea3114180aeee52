using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.AppArmor;
using Orchestrator.Worker.Engine.Containers.Cdi;
using Orchestrator.Worker.Engine.Containers.Logs.Archive;
using Orchestrator.Worker.Engine.Containers.Memory;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Engine.Events;
using Orchestrator.Worker.Engine.ProjectFiles;
using Orchestrator.Worker.Engine.SharedFolders;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.ProjectFiles;
using Orchestrator.Worker.Network.Host;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The services that containers use.</summary>
public sealed record ContainerServices
{
    public required IRuntime Runtime { get; init; }
    public required INetworks Networks { get; init; }
    public required IClusterNetworks Cluster { get; init; }
    public required IImageLayers Images { get; init; }
    public required VolumeStore Volumes { get; init; }

    /// <summary>Null: containers cannot have the files of a stack.</summary>
    public FileImages? FileImages { get; init; }

    /// <inheritdoc cref="FileImages"/>
    public FolderVolumes? Folders { get; init; }

    /// <summary>Null: no container mounts a shared folder.</summary>
    internal SharedFolderBinds? SharedFolders { get; init; }

    public required EngineEvents Events { get; init; }
    public required HostFacts Facts { get; init; }

    /// <summary>Returns the defaults that are in force now.</summary>
    public Func<ReloadableDefaults> CurrentDefaults { get; init; } = () => new();

    /// <summary><c>DATA-ROOT/containers</c>.</summary>
    public required string Root { get; init; }

    /// <summary>Returns the path of the user namespace with these id ranges.</summary>
    public Func<UserRemap, string>? UserNamespace { get; init; }

    /// <summary>
    /// The directory below <c>EXEC-ROOT</c> where secrets and configs are mounted while a container starts, each on a file system in
    /// memory.
    /// </summary>
    public required string MemoryRoot { get; init; }

    /// <summary>Decides what a bind of Docker's socket mounts.</summary>
    public DockerSocket DockerSocket { get; init; } = new(null);

    /// <summary>Receives the logs of tasks' containers that are removed; null: a log ends with its container.</summary>
    public TaskLogArchive? LogArchive { get; init; }

    /// <summary>Receives records that cannot be read.</summary>
    public required CorruptRecordStore Unreadable { get; init; }

    public CdiRegistry Cdi { get; init; } = new([], new(TimeProvider.System));

    public AppArmorHost AppArmor { get; init; } = AppArmorHost.Disabled;

    /// <summary>Receives faults that no container's state shows.</summary>
    public NodeConditions Conditions { get; init; } = new(TimeProvider.System);

    public ContainerMetrics Metrics { get; init; } = new(TimeProvider.System);

    public required TimeProvider Time { get; init; }
    public required ILogger<ContainerHost> Log { get; init; }

    internal MemoryEvents MemoryEvents { get; } = new();

    /// <summary>The steps of builds, by their ids in the runtime.</summary>
    internal ConcurrentDictionary<string, RunningStep> RunningSteps { get; } = new(StringComparer.Ordinal);

    internal CgroupLayout Cgroups => field ??= CgroupLayout.Discover();

    /// <summary>The cgroup of a container or a build's step. It lasts until the runtime deletes the ended run.</summary>
    internal CgroupReader CgroupOf(string id, HostConfig host) =>
        new(Cgroups, CgroupParentPlan.PathFor(Facts.CgroupParent, host.CgroupParent, id));

    /// <summary>Whether the node's shortage, and not the container's own limit, has caused its kills for memory.</summary>
    internal bool IsBelowMemoryLimit(string id, HostConfig host, long earlierFailures = 0) =>
        host.Memory == 0 || CgroupOf(id, host).IsBelowMemoryLimit(earlierFailures);

    /// <summary>The path of the user namespace for these id ranges; null when the container uses the host's ids.</summary>
    internal string? UserPath(UserRemap? remap) => remap is null
        ? null
        : (UserNamespace
            ?? throw new InvalidOperationException("the container needs a user namespace, but this host does not create any"))(remap);
}
