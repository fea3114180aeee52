using System.Collections.Concurrent;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Rpc;
using Orchestrator.Tests.Integration.Fixtures;
using Orchestrator.Worker.Csi;
using Orchestrator.Worker.Csi.Messages;

namespace Orchestrator.Tests.Integration.Volumes;

/// <summary>The CSI plugin <c>hostpath</c> of one test host. A volume is a folder, which it stages and publishes by bind mounts.</summary>
internal sealed class FakeCsiPlugin : IAsyncDisposable
{
    private readonly RpcServer server = new(TimeProvider.System, NullLogger.Instance);
    private OrchHost host = null!;
    private IAsyncDisposable? listener;

    /// <summary>The names of the methods that were called for volumes, in their order.</summary>
    internal ConcurrentQueue<string> Calls { get; } = new();

    internal string FolderOf(string volume) => Path.Combine(host.Root, "disks", volume);

    internal async Task ListenAsync(OrchHost target)
    {
        host = target;
        MapQueries();
        MapController();
        MapNode();
        var socket = Path.Combine(Directory.CreateDirectory($"{host.Root}/exec/csi/hostpath").FullName, "csi.sock");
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

    private static CapabilitiesResponse Features(params int[] types) => new()
    {
        Capabilities = { types.Select(type => new CapabilitiesResponse.Types.Capability { Feature = new() { Type = type } }) },
    };

    private void MapQueries()
    {
        Query(CsiMethods.Probe, new NoFields());
        Query(CsiMethods.GetPluginCapabilities, Features((int)PluginFeature.ControllerService));
        Query(
            CsiMethods.ControllerGetCapabilities,
            Features((int)ControllerFeature.CreateDeleteVolume, (int)ControllerFeature.PublishUnpublishVolume));
        Query(CsiMethods.NodeGetCapabilities, Features((int)NodeFeature.StageUnstageVolume));
        Query(CsiMethods.NodeGetInfo, new NodeGetInfoResponse { NodeId = "the-host" });
    }

    private void MapController()
    {
        Step(CsiMethods.CreateVolume, request =>
        {
            Directory.CreateDirectory(FolderOf(request.Name));
            return Task.FromResult(new CreateVolumeResponse { Volume = new() { VolumeId = request.Name } });
        });
        Step(CsiMethods.ControllerPublishVolume, request =>
            Task.FromResult(new ControllerPublishVolumeResponse { PublishContext = { ["disk"] = FolderOf(request.VolumeId) } }));
        Step(CsiMethods.ControllerUnpublishVolume, _ => Task.FromResult(new NoFields()));
        Step(CsiMethods.DeleteVolume, request => RunAsync("rm -rf \"$1\"", FolderOf(request.VolumeId)));
    }

    /// <summary>Each step can be repeated, as the specification demands.</summary>
    private void MapNode()
    {
        const string Bind = "mkdir -p \"$2\"; grep -qF \" $2 \" /proc/self/mountinfo || mount --bind \"$1\" \"$2\"";
        const string Unbind = "if grep -qF \" $1 \" /proc/self/mountinfo; then umount \"$1\"; fi";
        Step(CsiMethods.NodeStageVolume, request => RunAsync(Bind, request.PublishContext["disk"], request.StagingTargetPath));
        Step(CsiMethods.NodePublishVolume, request => RunAsync(Bind, request.StagingTargetPath, request.TargetPath));
        Step(CsiMethods.NodeUnpublishVolume, request => RunAsync(Unbind, request.Path));
        Step(CsiMethods.NodeUnstageVolume, request => RunAsync(Unbind, request.Path));
    }

    private void Query<TResponse>(RpcMethod<NoFields, TResponse> method, TResponse response) =>
        server.MapUnary(method, RpcAccess.Anyone, (_, _) => Task.FromResult(response));

    private void Step<TRequest, TResponse>(RpcMethod<TRequest, TResponse> method, Func<TRequest, Task<TResponse>> step) =>
        server.MapUnary(method, RpcAccess.Anyone, (request, _) =>
        {
            Calls.Enqueue(method.Name);
            return step(request);
        });

    /// <summary>Runs a script in the host's mount namespace.</summary>
    private async Task<NoFields> RunAsync(string script, params string[] arguments)
    {
        (await host.InsideAsync(["sh", "-ec", script, "sh", .. arguments])).Succeeded();
        return new();
    }
}
