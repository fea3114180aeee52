using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.AppArmor;
using Orchestrator.Worker.Engine.Containers.Cdi;
using Orchestrator.Worker.Engine.Containers.Logs.Archive;
using Orchestrator.Worker.Engine.Events;
using Orchestrator.Worker.Engine.ManagedPlugins;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>The dependencies of the engine's API routes, which the daemon provides.</summary>
public sealed record EngineDependencies
{
    public required ContainerHost Containers { get; init; }
    public required ImageStore Images { get; init; }
    public required BuildService Builds { get; init; }
    public required VolumeStore Volumes { get; init; }
    public required IHostNetworks Networks { get; init; }
    public required InstalledPlugins Plugins { get; init; }
    public required EngineEvents Events { get; init; }
    public required IBuildRunner BuildRunner { get; init; }

    /// <summary>The node's current state in its cluster, for <c>info</c> and <c>_ping</c>.</summary>
    public required Func<SwarmInfo> Swarm { get; init; }

    /// <summary>The images of the cluster's services, which a prune keeps: other nodes may ask for them.</summary>
    public Func<CancellationToken, Task<IReadOnlyCollection<string>>> ServiceImages { get; init; } =
        _ => Task.FromResult<IReadOnlyCollection<string>>([]);

    /// <summary>The cluster's part of the routes for volumes; null: this engine is in no cluster.</summary>
    public Func<IClusterVolumes?> ClusterVolumes { get; init; } = () => null;

    public TaskLogArchive? LogArchive { get; init; }

    /// <summary>Null: the host reads no CDI files.</summary>
    public CdiRegistry? Cdi { get; init; }

    /// <summary>Further warnings for <c>info</c>.</summary>
    public Func<ApiRequest, IReadOnlyList<string>> Warnings { get; init; } = _ => [];

    /// <summary>The engine's ID, as <c>info</c> shows it.</summary>
    public required string Id { get; init; }

    /// <summary>The names of the plugins that are drivers of networks.</summary>
    public Func<CancellationToken, Task<IReadOnlyList<string>>> NetworkPlugins { get; init; } = _ =>
        Task.FromResult<IReadOnlyList<string>>([]);

    public required string DataRoot { get; init; }
    public required string ExecRoot { get; init; }
    public required string Version { get; init; }

    /// <summary>The settings in force, which <c>info</c> shows.</summary>
    public Func<EngineSettings> Settings { get; init; } = () => new();

    /// <summary>The log driver of containers that do not name one.</summary>
    public string LogDriver { get; init; } = "json-file";

    /// <summary>Whether containers have their own range of user ids (<c>--userns-remap</c>).</summary>
    public bool Remapped { get; init; }

    /// <summary>The seccomp profile of containers that do not name one: <c>builtin</c>, <c>unconfined</c> or a path.</summary>
    public string SeccompProfile { get; init; } = "builtin";

    public AppArmorHost AppArmor { get; init; } = AppArmorHost.Disabled;

    public TimeProvider Time { get; init; } = TimeProvider.System;
    public ILoggerFactory Logs { get; init; } = NullLoggerFactory.Instance;
}
