using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Serving = Grpc.Health.V1.HealthCheckResponse.Types.ServingStatus;

namespace Orchestrator.Tests.Integration.Rpc;

/// <summary>gRPC's health service, asked by its own generated client.</summary>
[Trait("Unprivileged", "true")]
public sealed class GrpcHealthTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_member_reports_that_it_serves_and_when_it_becomes_a_manager()
    {
        var health = new GrpcHealth();
        await using var host = await StartAsync(health, new(new("w1"), NodeRole.Worker, "cluster"));
        using var channel = GrpcChannel.ForAddress($"http://{host.Address}");
        var client = new Health.HealthClient(channel);

        Assert.Equal(Serving.Serving, (await client.CheckAsync(new(), cancellationToken: Stop)).Status);
        using var watch = client.Watch(new() { Service = GrpcHealth.Manager }, cancellationToken: Stop);
        Assert.True(await watch.ResponseStream.MoveNext(Stop));
        Assert.Equal(Serving.NotServing, watch.ResponseStream.Current.Status);
        health.SetManagerStatus(serves: true);
        Assert.True(await watch.ResponseStream.MoveNext(Stop));
        Assert.Equal(Serving.Serving, watch.ResponseStream.Current.Status);
    }

    [Fact]
    public async Task A_non_member_gets_no_health_status()
    {
        await using var host = await StartAsync(new(), caller: null);
        using var channel = GrpcChannel.ForAddress($"http://{host.Address}");

        var refusal = await Assert.ThrowsAsync<Grpc.Core.RpcException>(
            async () => await new Health.HealthClient(channel).CheckAsync(new(), cancellationToken: Stop));

        Assert.Equal(StatusCode.Unauthenticated, refusal.StatusCode);
    }

    [Fact]
    public async Task A_compressed_message_is_refused_because_no_limit_would_hold_for_it()
    {
        await using var host = await StartAsync(new(), new(new("w1"), NodeRole.Worker, "cluster"));
        using var channel = GrpcChannel.ForAddress($"http://{host.Address}");
        var compressed = new Metadata { { "grpc-internal-encoding-request", "gzip" } }; // this makes the package's client compress

        var refusal = await Assert.ThrowsAsync<Grpc.Core.RpcException>(
            async () => await new Health.HealthClient(channel)
                .CheckAsync(new() { Service = new('x', 1 << 10) }, compressed, cancellationToken: Stop));

        Assert.Equal(StatusCode.Unimplemented, refusal.StatusCode);
    }

    private static Task<RpcHost> StartAsync(GrpcHealth health, PeerIdentity? caller)
    {
        var server = new RpcServer(TimeProvider.System, NullLogger.Instance) { Local = () => caller };
        health.Map(server);
        return RpcHost.StartAsync(server);
    }
}
