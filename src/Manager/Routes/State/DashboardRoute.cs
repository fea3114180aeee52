using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Routes.State;

/// <summary>The route of the dashboard. Its backends are the managers' ports for users, which tell its requests by a header.</summary>
public static class DashboardRoute
{
    /// <summary>It gives no right: each call of the dashboard has a user's token.</summary>
    public const string Header = "X-Orch-Dashboard";

    internal static ServiceId Id { get; } = new("dashboard");

    /// <summary>Only the manager that has made an exec knows it, and only the manager of a session can end its streams.</summary>
    private const string StickyCookie = "orch-manager";

    internal static RoutedService? Build(string? host, IReadOnlyList<RouteBackend> managers)
    {
        if (host is null)
            return null;
        var route = new HttpRoute
        {
            Host = host, Protocol = BackendProtocol.Https, StickyCookie = StickyCookie, Timeout = TimeSpan.Zero,
            RequestHeaders = new Dictionary<string, string>(StringComparer.Ordinal) { [Header] = "1" },
        };
        return new(Id, "(dashboard)", [route], [], []) { OwnBackends = managers };
    }

    /// <summary>The managers that are not down.</summary>
    internal static List<RouteBackend> ListBackends(IEnumerable<Node> managers) =>
    [
        .. (from node in managers
            where node.Status.State != NodeState.Down
            let users = ManagerAddresses.ForUsers(node)
            let address = new[] { users?.Host, node.Status.Addr }
                .FirstOrDefault(text => text is not null && AddressText.TryRead(text, out _))
            where users is not null && address is not null
            select new RouteBackend { Address = address, Port = users.Value.Port }).Order(TableOrder.Backends),
    ];
}
