using Grpc.Health.V1;
using Grpc.HealthCheck;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// gRPC's health service (grpc.health.v1) on a member's cluster port, for gRPC's standard tools. The service name "" reports whether this
/// member responds, and <see cref="Manager"/> whether it is a manager.
/// </summary>
public sealed class GrpcHealth
{
    /// <summary>The name of a service that only managers have.</summary>
    public const string Manager = "orch.Control";

    private readonly HealthServiceImpl service = new();

    public GrpcHealth()
    {
        service.SetStatus("", HealthCheckResponse.Types.ServingStatus.Serving);
        SetManagerStatus(serves: false);
    }

    /// <summary>Sets whether a manager runs on this node. Clients that watch the status are notified.</summary>
    public void SetManagerStatus(bool serves) =>
        service.SetStatus(
            Manager, serves ? HealthCheckResponse.Types.ServingStatus.Serving : HealthCheckResponse.Types.ServingStatus.NotServing);

    public void Map(RpcServer server) => server.MapGenerated(binder => Health.BindService(binder, service), RpcAccess.Node);
}
