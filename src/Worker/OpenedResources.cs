using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Events;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Host;

namespace Orchestrator.Worker;

/// <summary>The resources that are opened before a <see cref="WorkerHost"/> is constructed.</summary>
internal sealed record OpenedResources(
    HostNetworks Networks, PluginHost Plugins, ImageStore Images, BuildService Builds, PullBackoff Pulls, EngineEvents Events,
    IShimCaller Shim, NodeConditions Conditions)
{
    internal static async Task<OpenedResources> OpenAsync(
        WorkerHostOptions options, IShimCaller shim, ILoggerFactory logs, CancellationToken stop)
    {
        var events = new EngineEvents(options.Time);
        var backoff = new PullBackoff(options.Time, WorkerHost.Jitter);
        var buildStorage = new BuildStorage(options.DataRoot, options.Time);
        var images = await ImageStore.OpenAsync(new ImageStoreOptions
        {
            DataRoot = options.DataRoot, Time = options.Time, OnEvent = e =>
            {
                buildStorage.Trimming.Wake(); // a new image takes free space, and a removed one leaves its layers to the cache
                backoff.Forget(e.Name);
                events.Publish("image", e.Action, e.Id, e.Attributes());
            },
            Unreadable = new CorruptRecordStore(CorruptRecordStore.FolderOf(options.DataRoot), logs.CreateLogger<CorruptRecordStore>()),
            Registries = new()
            {
                Options = options.Settings.Registries, Time = options.Time, Jitter = WorkerHost.Jitter,
                Log = logs.CreateLogger("Orchestrator.Worker.Images"),
            },
        }, buildStorage, stop);
        var builds = new BuildService(images, buildStorage);
        foreach (var problem in images.Damaged)
            logs.CreateLogger<WorkerHost>().NotRecovered(problem);
        var found = new PluginHost(options.Plugins, options.Time, logs.CreateLogger<PluginHost>());
        var conditions = new NodeConditions(options.Time);
        var opened = await HostNetworks.OpenAsync(
            new NetworkOptions
            {
                InstanceId = InstanceId.FromDataRoot(options.DataRoot), DataRoot = options.DataRoot, ExecRoot = options.ExecRoot,
                HostNetnsPath = options.HostNetnsPath, Conditions = conditions,
                InstanceGroup = HostReader.CgroupRoot(options.CgroupParent, InstanceId.FromDataRoot(options.DataRoot)),
                MakeOwned = UserNamespaces.MakeNetwork, Pools = options.AddressPools, Plugins = found,
                HostAddress = options.Defaults.HostAddress, Routing = options.Routing,
            },
            shim, options.Time, logs.CreateLogger<HostNetworks>());
        return new(opened, found, images, builds, backoff, events, shim, conditions);
    }
}
