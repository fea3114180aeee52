using Orchestrator.Runtime;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Build;
using Orchestrator.Worker.Events;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Network.Host;
using Orchestrator.Worker.Plugins;
using Orchestrator.Worker.Shim;

namespace Orchestrator.Worker;

/// <summary>The resources that are opened before a <see cref="WorkerHost"/> is constructed.</summary>
internal sealed record OpenedResources(
    HostNetworks Networks, PluginHost Plugins, ImageStore Images, BuildService Builds, PullBackoff Pulls, EngineEvents Events,
    IRuntime Runtime, IShimCaller Shim, IAsyncDisposable? ShimLink, NodeConditions Conditions);
