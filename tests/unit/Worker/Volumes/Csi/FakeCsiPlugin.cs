using System.Collections.Concurrent;
using Csi.V1;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Volumes.Csi;
using ControllerFeature = Csi.V1.ControllerServiceCapability.Types.RPC.Types.Type;
using NodeFeature = Csi.V1.NodeServiceCapability.Types.RPC.Types.Type;
using PluginFeature = Csi.V1.PluginCapability.Types.Service.Types.Type;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Csi;

/// <summary>The CSI plugin <c>hostpath</c> of one test host. A volume is a folder, which it attaches, stages and publishes.</summary>
internal sealed class FakeCsiPlugin : IAsyncDisposable
{
    internal const string Name = "hostpath";

    private readonly RpcServer server = new(TimeProvider.System, NullLogger.Instance);
    private string disks = "";
    private IAsyncDisposable? listener;

    /// <summary>The names of the methods that were called for volumes, in their order.</summary>
    internal ConcurrentQueue<string> Calls { get; } = new();

    /// <summary>Run in place of the methods of these names. They throw or hang.</summary>
    internal ConcurrentDictionary<string, Func<Task>> Faults { get; } = new(StringComparer.Ordinal);

    internal Func<string, string, Task> Mount { get; set; } = (_, _) => Task.CompletedTask;
    internal Func<string, Task> Unmount { get; set; } = _ => Task.CompletedTask;
    internal bool IsReady { get; set; } = true;
    internal CreateVolumeRequest? LastCreate { get; private set; }

    internal string FolderOf(string volume) => Path.Combine(disks, volume);

    /// <param name="plugins">The folder in which the host looks for plugins.</param>
    /// <param name="storage">The folder for the volumes.</param>
    internal async Task ListenAsync(string plugins, string storage)
    {
        disks = storage;
        MapQueries();
        MapController();
        MapNode();
        var socket = Path.Combine(Directory.CreateDirectory(Path.Combine(plugins, Name)).FullName, "csi.sock");
        listener = await HttpHost.StartAsync(
            options =>
            {
                RpcKestrel.Configure(options);
                options.ListenUnixSocket(socket, RpcKestrel.Endpoint);
            },
            async context =>
            {
                if (!await server.TryHandleAsync(context))
                    context.Response.StatusCode = 404;
            },
            NullLoggerFactory.Instance, CancellationToken.None);
    }

    public ValueTask DisposeAsync() => listener?.DisposeAsync() ?? ValueTask.CompletedTask;

    private void MapQueries()
    {
        ControllerFeature[] controller = [ControllerFeature.CreateDeleteVolume, ControllerFeature.PublishUnpublishVolume];
        Query(CsiMethods.Probe, () => new() { Ready = IsReady });
        Query(CsiMethods.GetPluginCapabilities, () => new()
        {
            Capabilities = { new PluginCapability { Service = new() { Type = PluginFeature.ControllerService } } },
        });
        Query(CsiMethods.ControllerGetCapabilities, () => new()
        {
            Capabilities = { controller.Select(type => new ControllerServiceCapability { Rpc = new() { Type = type } }) },
        });
        Query(CsiMethods.NodeGetCapabilities, () => new()
        {
            Capabilities = { new NodeServiceCapability { Rpc = new() { Type = NodeFeature.StageUnstageVolume } } },
        });
        Query(CsiMethods.NodeGetInfo, () => new() { NodeId = "the-host" });
    }

    private void MapController()
    {
        Step(CsiMethods.CreateVolume, (request, response) =>
        {
            LastCreate = request;
            Directory.CreateDirectory(FolderOf(request.Name));
            response.Volume = new() { VolumeId = request.Name };
            return Task.CompletedTask;
        });
        Step(CsiMethods.ControllerPublishVolume, (request, response) =>
        {
            response.PublishContext["disk"] = FolderOf(request.VolumeId);
            return Task.CompletedTask;
        });
        Step(CsiMethods.ControllerUnpublishVolume, (_, _) => Task.CompletedTask);
        Step(CsiMethods.DeleteVolume, (request, _) =>
        {
            if (Directory.Exists(FolderOf(request.VolumeId)))
                Directory.Delete(FolderOf(request.VolumeId), recursive: true);
            return Task.CompletedTask;
        });
    }

    private void MapNode()
    {
        Step(CsiMethods.NodeStageVolume, (request, _) => Mount(request.PublishContext["disk"], request.StagingTargetPath));
        Step(CsiMethods.NodePublishVolume, (request, _) => Mount(request.StagingTargetPath, request.TargetPath));
        Step(CsiMethods.NodeUnpublishVolume, (request, _) => Unmount(request.TargetPath));
        Step(CsiMethods.NodeUnstageVolume, (request, _) => Unmount(request.StagingTargetPath));
    }

    private void Query<TRequest, TResponse>(RpcMethod<TRequest, TResponse> method, Func<TResponse> response) =>
        server.MapUnary(method, RpcAccess.Anyone, (_, _) => Task.FromResult(response()));

    private void Step<TRequest, TResponse>(RpcMethod<TRequest, TResponse> method, Func<TRequest, TResponse, Task> step)
        where TResponse : new() => server.MapUnary(method, RpcAccess.Anyone, async (request, _) =>
        {
            Calls.Enqueue(method.Name);
            var response = new TResponse();
            await (Faults.TryGetValue(method.Name, out var fault) ? fault() : step(request, response));
            return response;
        });
}
